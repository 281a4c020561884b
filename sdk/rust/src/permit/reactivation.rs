//! Activates a machine again while its application runs, after the server has lost the activation.

use std::net::TcpStream;

use super::HeldPermit;
use crate::digest::{hex, random};
use crate::error::Error;
use crate::exchange::{Exchange, Reply};
use crate::progress::Shared;
use crate::protocol::{Call, Outcome, Request};

/// Tries an acquire at each server once, with the key that the seat started with. Fails with a refusal or the most
/// informative error.
pub(super) fn acquire(exchange: &mut Exchange, shared: &Shared, timeout: f64) -> Result<HeldPermit, Error> {
    // Do not send `Usher-Replace`, because only a person may take the seat of another machine.
    exchange.headers.retain(|(name, _)| *name != "usher-replace");
    let request = Request::Acquire {
        request_id: format!("req_{}", hex(&random::<16>())),
        replaces: None,
        may_wait: false,
        resumes: false,
    };
    let may_send = |socket: &TcpStream| {
        let mut progress = shared.progress();
        progress.heartbeat = socket.try_clone().ok();
        progress.may_check()
    };
    let mut failure = Error::unreached("The call was cancelled before it was sent.");
    for url in exchange.transport.order().take_while(|_| shared.progress().may_check()) {
        let call = |request| Call { request, url, timeout };
        let sent = shared.clock.now();
        match exchange.make(&call(request.clone()), &may_send) {
            Reply::Permit(permit) => return Ok(HeldPermit::granted(*permit, &sent)),
            Reply::Session(Outcome::Missed(missed)) => failure = missed.error.most_telling([&failure]),
            Reply::Session(Outcome::Denied(error)) => return Err(error),
            Reply::Session(outcome) => {
                if let Outcome::Granted { allowance, .. } = outcome {
                    let session_id = allowance.signed.session_id.clone();
                    drop(exchange.make(&call(Request::Release { session_id }), &|_| true));
                }
                return Err(Error::configuration("The license no longer activates computers."));
            }
        }
    }
    Err(failure)
}
