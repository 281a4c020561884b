//! Meters in the audit log.

use ledger::meter::{ChangeMeter, MeterChange, MeterEvent, OwnAllowance};
use usher_api::Timestamp;

pub(super) fn happened(balance: &ledger::meter::Balance, event: &MeterEvent) -> String {
    let meter = &balance.meter;
    match event {
        MeterEvent::PeriodClosed { .. } | MeterEvent::PeriodClosedWith(_) => {
            format!("{meter}: {} used, {} of them overage", balance.used, balance.overage)
        }
        MeterEvent::Reached { percent } => format!("{meter}: {percent} % used"),
        MeterEvent::HoldCharged { hold, amount } => format!("{meter}: {amount} were held by {hold} and never settled"),
    }
}

pub(super) fn changed(ChangeMeter { meter, change, .. }: &ChangeMeter) -> String {
    let what = match change {
        MeterChange::Allowance(None) => "the plan's allowance".to_owned(),
        MeterChange::Allowance(Some(OwnAllowance::Unlimited)) => "unlimited".to_owned(),
        MeterChange::Allowance(Some(OwnAllowance::Amount(amount))) => format!("{amount} for each period"),
        MeterChange::TopUp {
            amount,
            reference,
            until,
        } => {
            let end = until.map_or_else(String::new, |end| format!(" until {}", Timestamp(end)));
            format!("{amount}{end}, {reference}")
        }
        MeterChange::RemoveTopUp(id) => id.to_string(),
        MeterChange::Lower { by, reason } => format!("by {by}, {reason}"),
        MeterChange::ReleaseHold(id) => id.to_string(),
    };
    format!("{meter}: {what}")
}
