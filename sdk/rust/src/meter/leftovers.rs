//! Reports the stored holds of a license without a seat of that license.

use std::time::Instant;

use serde_json::json;

use super::account::Slot;
use super::calls::attempt;
use super::hold::{Call, Fate, Verdict};
use crate::error::Error;
use crate::files::HoldFiles;
use crate::net::Transport;
use crate::permit::Permit;
use crate::settings::Settings;

/// Enough for a hold that must be replaced: a refused report, an open, a report and a close.
const ROUNDS_MAX: usize = 4;

/// The holds of a license that no process has.
pub(crate) struct Leftovers<'a> {
    pub(crate) license: &'a str,
    /// It is needed only to open a hold for a total that has none.
    pub(crate) permit: Option<&'a Permit>,
    /// Whether a hold stays open if some of its offline amount is left.
    pub(crate) keeps_offline: bool,
    /// What is not reported by then stays in its file.
    pub(crate) deadline: Instant,
}

impl Leftovers<'_> {
    /// Reports and closes the holds.
    pub(crate) fn report(&self, settings: &Settings, transport: &mut Transport, hardware_id: &str) {
        let (license, directory, boot_id) = (self.license, settings.state_dir(), settings.clock().now().boot_id);
        for name in HoldFiles::meters(directory.as_deref(), license, hardware_id) {
            for file in HoldFiles::new(directory.as_deref(), license, hardware_id, &name).unlocked() {
                let mut slot = Slot::new(file, &boot_id, 0.0);
                if let Err(error) = self.close(&mut slot, transport, &name) {
                    log::info!("The meter {name} was not reported: {error}");
                    if !error.is_refusal() {
                        return;
                    }
                }
            }
        }
    }

    fn close(&self, slot: &mut Slot, transport: &mut Transport, name: &str) -> Result<(), Error> {
        let (permit, deadline) = (self.permit, self.deadline);
        for _ in 0..ROUNDS_MAX {
            let needs_open = slot.hold.record.hold_id.is_none() || slot.hold.fate == Fate::Replace;
            if slot.hold.is_blank() || (needs_open && permit.is_none()) {
                break;
            }
            if slot.hold.fate == Fate::Keep {
                slot.hold.fate = Fate::Close;
            }
            let kept =
                Some(slot.hold.record.offline).filter(|it| self.keeps_offline && *it > 0 && slot.hold.room() > 0);
            let mut call = Call::Read {};
            let answer = transport.round(|transport, index, has_others| {
                let left = deadline.checked_duration_since(Instant::now());
                let left = left.ok_or_else(|| Error::connection("The time for reports has run out."))?;
                call = slot.hold.call(None, false, 0.0);
                slot.save(0.0);
                let mut body = json!(call);
                if let (Call::Open { .. }, Some(permit)) = (&call, permit) {
                    (body["permit"], body["meter"]) = (permit.text.as_str().into(), name.into());
                }
                let timeout = if has_others { left / 2 } else { left };
                attempt(transport, index, has_others, &call, &body, timeout.as_secs_f64())
            });
            if let Call::Report(report) = &call {
                if slot.hold.answered(report, answer.as_ref().map(|it| it.grant), 0.0) == Verdict::Unknown {
                    return answer.map(drop);
                }
                if let Some(kept) = kept.filter(|_| answer.is_ok()) {
                    // The report has asked for no offline amount, so that the server does not refill it.
                    slot.hold.record.offline = kept;
                    slot.save(0.0);
                    break;
                }
                // Also after a refusal, the close may follow.
                slot.hold.record.offline = 0;
            } else if let Some(id) = answer?.hold_id {
                slot.hold.opened(id);
            }
            slot.save(0.0);
        }
        Ok(())
    }
}
