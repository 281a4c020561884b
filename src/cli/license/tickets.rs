//! Ends the tickets that a job has left in a license's queue.

use ledger::sharing::TICKETS_MAX;
use serde_json::json;

use crate::client::api::{self, QueuedTicket};
use crate::client::{CallError, Client};

const TICKETS_PER_PAGE: u32 = 200;

/// Ends the tickets of an instance, and returns them.
pub(in crate::cli) async fn end_tickets(
    client: &Client,
    license: &str,
    instance: &str,
) -> Result<Vec<QueuedTicket>, CallError> {
    let mut ended = Vec::new();
    // A job that still runs can queue again, so the loop is limited to the number of pages in a full queue.
    for _ in 0..TICKETS_MAX.div_ceil(TICKETS_PER_PAGE) {
        let call = api::get_queue(license).with("instance", Some(instance));
        let found = client.call(call.with("limit", Some(TICKETS_PER_PAGE))).await?.tickets();
        let is_last = found.len() < TICKETS_PER_PAGE as usize;
        for ticket in found {
            match client.call(api::end_ticket(license, &json!({"id": ticket.id()}))).await {
                // The ticket has ended in the meantime.
                Err(error) if error.code() == Some("NOT_FOUND") => {}
                answer => ended.push(answer.map(|_| ticket)?),
            }
        }
        if is_last {
            break;
        }
    }
    Ok(ended)
}
