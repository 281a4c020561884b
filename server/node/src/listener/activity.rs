//! Tracks a connection's activity, to decide when it is idle and may be evicted for a new one, and when it times out.

use std::future::poll_fn;
use std::io;
use std::pin::{Pin, pin};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::http::{Request, Version};
use raft::platform::BoxStream;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, sleep};

/// A connection counts as idle if the server has waited this long for its client.
const CLIENT_WAIT_MAX: Duration = Duration::from_secs(2);

/// How often a connection's state is checked while one of its requests is being handled.
const LOOK_AGAIN_AFTER: Duration = Duration::from_secs(5);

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
    /// How many of the `requests` are waiting for more of their request body.
    incomplete: usize,
    /// The number of response bodies that are being sent.
    bodies: usize,
    /// How many of the `bodies` are waiting for the server to produce more data, as streams do.
    producing: usize,
    /// When the client last accepted response bytes.
    sent_at: Instant,
    /// Whether a write is blocked because the client is not reading.
    is_blocked: bool,
    /// When a request last began, or its answer made progress.
    active_at: Instant,
    /// When the first bytes of an incomplete request arrived.
    head_since: Option<Instant>,
    /// The protocol, from the first request on. With HTTP/2, bytes between requests do not begin a new request.
    version: Option<Version>,
    /// Whether an answer has begun.
    has_answered: bool,
}

impl Activity {
    pub(crate) fn new(head_within: Duration, idle_max: Duration) -> Arc<Self> {
        let now = Instant::now();
        let state = State {
            requests: 0,
            incomplete: 0,
            bodies: 0,
            producing: 0,
            sent_at: now,
            is_blocked: false,
            active_at: now,
            head_since: None,
            version: None,
            has_answered: false,
        };
        Arc::new(Self {
            head_within,
            idle_max,
            state: Mutex::new(state),
        })
    }

    /// Waits until the connection times out. Meanwhile, passes the time since which the connection is idle to
    /// `set_idle`, and whether it has had a whole request. Poll this future after the connection's future.
    ///
    /// The timer is reset only if it has fired or would fire too late, so a busy connection does not touch the timer.
    pub(crate) async fn timed_out(&self, mut set_idle: impl FnMut(Option<Instant>, bool)) {
        let mut timer = pin!(sleep(CLIENT_WAIT_MAX));
        poll_fn(|cx| {
            loop {
                let (deadline, idle_from, now) = (self.deadline(), self.idle_from(), Instant::now());
                set_idle(idle_from.filter(|from| *from <= now), self.is_used());
                if deadline.is_some_and(|deadline| deadline <= now) {
                    return Poll::Ready(());
                }
                let next = [deadline, idle_from].into_iter().flatten().filter(|at| *at > now).min();
                let next = next.unwrap_or(now + LOOK_AGAIN_AFTER);
                if timer.is_elapsed() || next < timer.deadline() {
                    timer.as_mut().reset(next);
                }
                if timer.as_mut().poll(cx).is_pending() {
                    return Poll::Pending;
                }
            }
        })
        .await;
    }

    fn is_used(&self) -> bool {
        let state = self.state();
        // With HTTP/2, a request is not known to be incomplete until its own task has run.
        state.has_answered || (state.requests > state.incomplete && state.version < Some(Version::HTTP_2))
    }

    /// Whether a request is being answered.
    pub(crate) fn has_request(&self) -> bool {
        self.state().requests > 0
    }

    /// When the connection times out; `None` while a request is being handled. Sending a response body has no time
    /// limit as long as the client keeps reading.
    fn deadline(&self) -> Option<Instant> {
        let state = self.state();
        match (state.requests, state.bodies, state.head_since) {
            (0, 0, Some(head_since)) => Some(head_since + self.head_within),
            (0, 0, None) => Some(state.active_at + self.idle_max),
            (0, _, _) => Some(state.sent_at + self.idle_max),
            _ => None,
        }
    }

    /// The time from which the connection counts as idle; `None` while the client is waiting for the server.
    fn idle_from(&self) -> Option<Instant> {
        let state = self.state();
        let is_between_requests = (state.requests, state.bodies) == (0, 0) && state.head_since.is_none();
        if state.is_blocked {
            Some(state.sent_at + CLIENT_WAIT_MAX)
        } else if state.requests > state.incomplete || state.producing > 0 {
            None
        } else if is_between_requests && state.version.is_some_and(|version| version < Version::HTTP_2) {
            Some(state.active_at)
        } else {
            Some(state.active_at + CLIENT_WAIT_MAX)
        }
    }

    /// Marks a request as being answered until the result is dropped.
    pub(crate) fn request<B>(self: &Arc<Self>, request: &Request<B>) -> Answering {
        let mut state = self.state();
        state.requests += 1;
        state.head_since = None;
        state.active_at = Instant::now();
        state.version = Some(request.version());
        Answering(Arc::clone(self))
    }

    /// Marks a request as incomplete until the result is dropped.
    pub(crate) fn receiving(self: &Arc<Self>) -> Receiving {
        self.state().incomplete += 1;
        Receiving(Arc::clone(self))
    }

    /// Records that the bytes since the last response were the rest of the old request's body, not the start of a new
    /// request.
    pub(crate) fn body_ended(&self) {
        self.state().head_since = None;
    }

    fn bytes_came(&self) {
        let mut state = self.state();
        if (state.requests, state.bodies) == (0, 0) && state.version != Some(Version::HTTP_2) {
            state.head_since.get_or_insert_with(Instant::now);
        }
    }

    fn bytes_went(&self) {
        self.state().sent_at = Instant::now();
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A guard that marks a request as waiting for more of its body.
#[derive(Debug)]
pub(crate) struct Receiving(Arc<Activity>);

impl Drop for Receiving {
    fn drop(&mut self) {
        self.0.state().incomplete -= 1;
    }
}

/// A guard that marks a request as being answered.
#[derive(Debug)]
pub(crate) struct Answering(Arc<Activity>);

impl Answering {
    /// Wraps the response's body, so that it counts as activity until it has been sent.
    pub(crate) fn sending(self, body: Body) -> Sending {
        let mut state = self.0.state();
        state.bodies += 1;
        state.has_answered = true;
        state.sent_at = Instant::now();
        drop(state);
        Sending {
            body,
            activity: Arc::clone(&self.0),
            is_producing: false,
        }
    }
}

/// The body of a response on its way to the client.
#[derive(Debug)]
pub(crate) struct Sending {
    body: Body,
    activity: Arc<Activity>,
    is_producing: bool,
}

impl Drop for Sending {
    fn drop(&mut self) {
        let mut state = self.activity.state();
        state.bodies -= 1;
        state.producing -= usize::from(self.is_producing);
        state.active_at = Instant::now();
    }
}

impl http_body::Body for Sending {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<http_body::Frame<Bytes>, axum::Error>>> {
        let frame = Pin::new(&mut self.body).poll_frame(cx);
        let was_producing = std::mem::replace(&mut self.is_producing, frame.is_pending());
        let mut state = self.activity.state();
        state.producing = state.producing + usize::from(self.is_producing) - usize::from(was_producing);
        state.active_at = Instant::now();
        frame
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
        state.active_at = Instant::now();
    }
}

/// A stream that reports received and sent bytes.
pub(crate) struct Watched {
    stream: BoxStream,
    activity: Arc<Activity>,
}

impl Watched {
    pub(crate) fn new(stream: BoxStream, activity: &Arc<Activity>) -> Self {
        let activity = Arc::clone(activity);
        Self { stream, activity }
    }

    fn record_write(&self, written: Poll<io::Result<usize>>) -> Poll<io::Result<usize>> {
        self.activity.state().is_blocked = written.is_pending();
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
        self.record_write(written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(cx, bytes);
        self.record_write(written)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let flushed = Pin::new(&mut self.stream).poll_flush(cx);
        self.activity.state().is_blocked = flushed.is_pending();
        flushed
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;
    use http_body::Body as _;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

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
    async fn response_body_has_no_timeout_while_the_client_reads() {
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
    async fn connection_is_idle_between_requests_and_after_its_client_stalls_for_two_seconds() {
        let (activity, now) = (Activity::new(HEAD_WITHIN, IDLE_MAX), Instant::now());
        let soon = Some(now + CLIENT_WAIT_MAX);
        assert_eq!(activity.idle_from(), soon, "silent, or in its handshake");
        activity.bytes_came();
        assert_eq!(activity.idle_from(), soon, "a part of the head");
        let (answering, receiving) = (activity.request(&Request::new(())), activity.receiving());
        assert_eq!(activity.idle_from(), soon, "a part of the body");
        drop(receiving);
        assert_eq!(activity.idle_from(), None);
        let mut sending = answering.sending(Body::from_stream(futures::stream::pending::<io::Result<Bytes>>()));
        assert_eq!(activity.idle_from(), soon, "an HTTP/2 client gives the body no room");
        assert!(
            poll_fn(|cx| Pin::new(&mut sending).poll_frame(cx))
                .now_or_never()
                .is_none()
        );
        assert_eq!(activity.idle_from(), None, "a quiet stream");
        drop(sending);
        assert_eq!(activity.idle_from(), Some(now));
    }

    #[tokio::test(start_paused = true)]
    async fn connection_with_an_unread_response_is_idle_after_two_seconds() {
        let (activity, (stream, mut client)) = (Activity::new(HEAD_WITHIN, IDLE_MAX), tokio::io::duplex(4));
        drop(activity.request(&Request::new(())));
        let mut watched = Watched::new(Box::new(stream), &activity);
        let mut writing = pin!(watched.write_all(b"12345678"));
        assert!(writing.as_mut().now_or_never().is_none());
        assert_eq!(activity.idle_from(), Some(Instant::now() + CLIENT_WAIT_MAX));
        client.read_exact(&mut [0; 4]).await.unwrap();
        writing.await.unwrap();
        assert_eq!(activity.idle_from(), Some(Instant::now()));
    }

    #[tokio::test(start_paused = true)]
    async fn a_silent_connection_is_reported_as_idle_until_it_times_out() {
        let (activity, start, mut reports) = (Activity::new(HEAD_WITHIN, IDLE_MAX), Instant::now(), Vec::new());
        (activity.timed_out(|since, _| reports.push((start.elapsed().as_secs(), since.is_some())))).await;
        reports.dedup();
        assert_eq!(reports.first(), Some(&(0, false)));
        assert!(reports.ends_with(&[(2, true), (75, true)]), "{reports:?}");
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
