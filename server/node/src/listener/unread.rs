//! Wraps a request's body. Records when the handler is waiting for the body, and drains any part that is still unread
//! when the response is sent.
//!
//! Most clients send the whole body before they read. If the server closed the connection first, they would see a
//! broken pipe instead of the response.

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

use super::activity::{Activity, Receiving};

/// While an unread body is drained, the connection is closed if the client pauses this long. The total time limit is
/// the same as for a request's headers.
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// Wraps a request's body, so that waits for it are recorded, and so that it is drained if the handler drops it.
pub(super) fn watched_body(request: Request<Incoming>, activity: &Arc<Activity>) -> Request<Body> {
    if request.body().is_end_stream() {
        return request.map(Body::new);
    }
    // Draining is unnecessary in two cases: HTTP/2 resets only the stream, and a client that expects `100 Continue`
    // waits for the response before it sends the body.
    let discards = request.version() != Version::HTTP_2 && !request.headers().contains_key(EXPECT);
    request.map(|body| {
        Body::new(WatchedBody {
            body: Some(body),
            activity: Arc::clone(activity),
            receiving: None,
            discards,
        })
    })
}

struct WatchedBody {
    /// The wrapped body. It is `None` only during `drop`.
    body: Option<Incoming>,
    activity: Arc<Activity>,
    /// Set while the handler waits for the client.
    receiving: Option<Receiving>,
    discards: bool,
}

impl http_body::Body for WatchedBody {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<hyper::Result<Frame<Bytes>>>> {
        let body = self.body.as_mut();
        let frame = body.map_or(Poll::Ready(None), |body| Pin::new(body).poll_frame(cx));
        if frame.is_ready() {
            self.receiving = None;
        } else if self.receiving.is_none() {
            self.receiving = Some(self.activity.receiving());
        }
        frame
    }

    fn is_end_stream(&self) -> bool {
        self.body.as_ref().is_none_or(Incoming::is_end_stream)
    }

    fn size_hint(&self) -> SizeHint {
        self.body.as_ref().map_or_default(Incoming::size_hint)
    }
}

impl Drop for WatchedBody {
    fn drop(&mut self) {
        if self.discards
            && let Some(body) = self.body.take_if(|body| !body.is_end_stream())
            && let Ok(runtime) = Handle::try_current()
        {
            runtime.spawn(discard(body, Arc::clone(&self.activity)));
        }
    }
}

async fn discard(mut body: Incoming, activity: Arc<Activity>) {
    while let Ok(Some(Ok(_))) = timeout(PAUSE_MAX, poll_fn(|cx| Pin::new(&mut body).poll_frame(cx))).await {}
    activity.body_ended();
}
