//! The activity of a connection and its timeouts, so that idle clients cannot occupy connections.

use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::http::{Request, Version};
use raft::seams::BoxStream;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::Instant;

/// A connection's state, shared by its stream and its requests.
#[derive(Debug)]
pub(crate) struct Activity {
    head_within: Duration,
    idle_max: Duration,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    /// The number of requests that are being answered.
    requests: usize,
    /// The number of response bodies that are being sent.
    bodies: usize,
    /// When the client last took bytes.
    sent_at: Instant,
    /// The start of the current idle time.
    idle_since: Instant,
    /// When the first bytes of an incomplete request arrived.
    head_since: Option<Instant>,
    /// Whether it is HTTP/2, where bytes between requests do not begin a new request.
    multiplexed: bool,
}

impl Activity {
    pub(crate) fn new(head_within: Duration, idle_max: Duration) -> Arc<Self> {
        let state = State {
            requests: 0,
            bodies: 0,
            sent_at: Instant::now(),
            idle_since: Instant::now(),
            head_since: None,
            multiplexed: false,
        };
        Arc::new(Self {
            head_within,
            idle_max,
            state: Mutex::new(state),
        })
    }

    /// When the connection times out; `None` while a request is being answered. A body may take any time, as long as the
    /// client takes its bytes.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        let state = self.state();
        match (state.requests, state.bodies, state.head_since) {
            (0, 0, Some(head_since)) => Some(head_since + self.head_within),
            (0, 0, None) => Some(state.idle_since + self.idle_max),
            (0, _, _) => Some(state.sent_at + self.idle_max),
            _ => None,
        }
    }

    /// Marks a request as being answered until the result is dropped.
    pub(crate) fn request<B>(self: &Arc<Self>, request: &Request<B>) -> Answering {
        let mut state = self.state();
        state.requests += 1;
        state.head_since = None;
        state.multiplexed = request.version() == Version::HTTP_2;
        Answering(Arc::clone(self))
    }

    /// The bytes since the last answer were the rest of its request, and began no new one.
    pub(crate) fn body_ended(&self) {
        self.state().head_since = None;
    }

    fn bytes_came(&self) {
        let mut state = self.state();
        if (state.requests, state.bodies) == (0, 0) && !state.multiplexed && state.head_since.is_none() {
            state.head_since = Some(Instant::now());
        }
    }

    fn bytes_went(&self) {
        self.state().sent_at = Instant::now();
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A request that is being answered.
#[derive(Debug)]
pub(crate) struct Answering(Arc<Activity>);

impl Answering {
    /// The response's body, which is watched until it was sent.
    pub(crate) fn sending(self, body: Body) -> Sending {
        let mut state = self.0.state();
        state.bodies += 1;
        state.sent_at = Instant::now();
        drop(state);
        Sending {
            body,
            activity: Arc::clone(&self.0),
        }
    }
}

/// The body of a response on its way to the client.
#[derive(Debug)]
pub(crate) struct Sending {
    body: Body,
    activity: Arc<Activity>,
}

impl Drop for Sending {
    fn drop(&mut self) {
        let mut state = self.activity.state();
        state.bodies -= 1;
        state.idle_since = Instant::now();
    }
}

impl http_body::Body for Sending {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<http_body::Frame<Bytes>, axum::Error>>> {
        Pin::new(&mut self.body).poll_frame(cx)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> http_body::SizeHint {
        self.body.size_hint()
    }
}

impl Drop for Answering {
    fn drop(&mut self) {
        let mut state = self.0.state();
        state.requests -= 1;
        state.idle_since = Instant::now();
    }
}

/// A stream that reports received and sent bytes.
pub(crate) struct Watched {
    pub(crate) stream: BoxStream,
    pub(crate) activity: Arc<Activity>,
}

impl Watched {
    fn noted(&self, written: Poll<io::Result<usize>>) -> Poll<io::Result<usize>> {
        if matches!(written, Poll::Ready(Ok(1..))) {
            self.activity.bytes_went();
        }
        written
    }
}

impl AsyncRead for Watched {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, out: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let before = out.filled().len();
        let read = Pin::new(&mut self.stream).poll_read(cx, out);
        if out.filled().len() > before {
            self.activity.bytes_came();
        }
        read
    }
}

impl AsyncWrite for Watched {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(cx, bytes);
        self.noted(written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(cx, bytes);
        self.noted(written)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD_WITHIN: Duration = Duration::from_secs(10);
    const IDLE_MAX: Duration = Duration::from_secs(75);

    #[tokio::test(start_paused = true)]
    async fn an_incomplete_request_times_out_before_an_idle_connection() {
        let activity = Activity::new(HEAD_WITHIN, IDLE_MAX);
        let start = Instant::now();
        assert_eq!(activity.deadline(), Some(start + IDLE_MAX));
        tokio::time::advance(Duration::from_secs(5)).await;
        activity.bytes_came();
        tokio::time::advance(Duration::from_secs(5)).await;
        activity.bytes_came();
        assert_eq!(activity.deadline(), Some(start + Duration::from_secs(5) + HEAD_WITHIN));
    }

    #[tokio::test(start_paused = true)]
    async fn a_request_in_progress_has_no_timeout() {
        let activity = Activity::new(HEAD_WITHIN, IDLE_MAX);
        activity.bytes_came();
        let answering = activity.request(&Request::new(()));
        assert_eq!(activity.deadline(), None);
        tokio::time::advance(Duration::from_secs(100)).await;
        drop(answering);
        assert_eq!(activity.deadline(), Some(Instant::now() + IDLE_MAX));
    }

    #[tokio::test(start_paused = true)]
    async fn a_body_may_take_long_while_the_client_takes_its_bytes() {
        let activity = Activity::new(HEAD_WITHIN, IDLE_MAX);
        let stream = activity.request(&Request::new(())).sending(Body::from("data"));
        for _ in 0..120 {
            tokio::time::advance(Duration::from_secs(5)).await;
            activity.bytes_went();
            assert_eq!(activity.deadline(), Some(Instant::now() + IDLE_MAX));
        }
        let stalled_since = Instant::now();
        tokio::time::advance(Duration::from_secs(5)).await;
        assert_eq!(activity.deadline(), Some(stalled_since + IDLE_MAX));
        drop(stream);
        assert_eq!(activity.deadline(), Some(Instant::now() + IDLE_MAX));
    }

    #[tokio::test(start_paused = true)]
    async fn an_http2_ping_does_not_begin_a_request() {
        let activity = Activity::new(HEAD_WITHIN, IDLE_MAX);
        let mut request = Request::new(());
        *request.version_mut() = Version::HTTP_2;
        drop(activity.request(&request));
        let idle = activity.deadline();
        tokio::time::advance(Duration::from_secs(1)).await;
        activity.bytes_came();
        assert_eq!(activity.deadline(), idle);
    }
}
