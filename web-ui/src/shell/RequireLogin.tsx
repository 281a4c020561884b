// Shows the sign-in page until a person is signed in, then the requested page.
import { Navigate, Outlet, rootRouteId, useLocation, useMatches } from '@tanstack/react-router';
import { lazy, Suspense } from 'react';
import { useLogin } from '../auth/login';
import { Loading } from '../ui/QueryResult';
import { hasOwnFrame, isAccountPage, isPortalPage, isPublicPage } from './navigation';
import { Shell } from './Shell';

const SignIn = lazy(() => import('./SignIn').then((module) => ({ default: module.SignIn })));

export function RequireLogin() {
  const login = useLogin();
  const { pathname } = useLocation();
  // The previous page stays in its frame until the next one has loaded.
  const shown = useMatches({ select: (matches) => matches.at(-1)?.routeId ?? '' });
  const isOrderOfGuest = useMatches({
    select: (matches) => matches.some((match) => match.routeId === '/buy/done' && match.search.guest === true),
  });
  if (login.state === 'asking') return <Loading />;
  if (isPublicPage(shown) || isOrderOfGuest) return <Outlet />;
  if (login.state === 'out') {
    return (
      <Suspense fallback={<Loading />}>
        <SignIn notice={login.notice} />
      </Suspense>
    );
  }
  if (hasOwnFrame(shown)) return <Outlet />;
  // Customers see only the portal, the vendor's people only the console. Account pages are for both.
  const isMember = login.account.customer !== undefined;
  if (!isAccountPage(pathname) && !hasOwnFrame(pathname) && isMember !== isPortalPage(pathname)) {
    return <Navigate to={isMember ? '/portal' : '/'} replace />;
  }
  // Until the account's first page has loaded, the previous one would make calls that the account may not make.
  if (shown !== rootRouteId && !isAccountPage(shown) && isMember !== isPortalPage(shown)) return <Loading />;
  return <Shell account={login.account} />;
}
