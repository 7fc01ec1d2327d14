import type { MiddlewareHandler } from 'hono'
import { basicAuth } from 'hono/basic-auth'
import { except } from 'hono/combine'
import { timingSafeEqual } from 'hono/utils/buffer'

/** Asks for this password, with any user name. `/healthz` stays open, because many health checks cannot log in. */
export const login = (password: string): MiddlewareHandler =>
  except(
    '/healthz',
    basicAuth({
      realm: 'Serf dashboard',
      verifyUser: (_user, given) => timingSafeEqual(given, password),
      // Without an `error`, the page would say that a refused action may have been done.
      invalidUserMessage: { error: 'The password is missing or wrong.' },
    }),
  )
