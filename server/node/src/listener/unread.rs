//! Discards the rest of a request that was answered before its body was read.
//!
//! Most clients send the whole body before they read. If the connection were closed under them, they would see a broken
//! pipe instead of the answer.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::http::header::EXPECT;
use axum::http::{Request, Version};
use http_body::{Body as _, Frame, SizeHint};
use hyper::body::Incoming;
use tokio::runtime::Handle;
use tokio::time::timeout;

use super::activity::Activity;

/// The connection is closed if the client pauses this long. In all, it has as much time as for the head of a request.
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// The request with a body that is discarded if its handler drops it.
pub(super) fn discarded_if_unread(request: Request<Incoming>, activity: &Arc<Activity>) -> Request<Body> {
    // HTTP/2 resets only the stream, and a client that expects `100 Continue` waits for the answer.
    if request.version() == Version::HTTP_2 || request.headers().contains_key(EXPECT) {
        return request.map(Body::new);
    }
    request.map(|body| Body::new(Discarded(Some(body), Arc::clone(activity))))
}

/// The body is `None` only while it is dropped.
struct Discarded(Option<Incoming>, Arc<Activity>);

impl http_body::Body for Discarded {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<hyper::Result<Frame<Bytes>>>> {
        let body = self.0.as_mut();
        body.map_or(Poll::Ready(None), |body| Pin::new(body).poll_frame(cx))
    }

    fn is_end_stream(&self) -> bool {
        self.0.as_ref().is_none_or(Incoming::is_end_stream)
    }

    fn size_hint(&self) -> SizeHint {
        self.0.as_ref().map(Incoming::size_hint).unwrap_or_default()
    }
}

impl Drop for Discarded {
    fn drop(&mut self) {
        if let Some(body) = self.0.take_if(|body| !body.is_end_stream())
            && let Ok(runtime) = Handle::try_current()
        {
            runtime.spawn(discard(body, Arc::clone(&self.1)));
        }
    }
}

async fn discard(mut body: Incoming, activity: Arc<Activity>) {
    while let Ok(Some(Ok(_))) = timeout(PAUSE_MAX, poll_fn(|cx| Pin::new(&mut body).poll_frame(cx))).await {}
    activity.body_ended();
}
