//! Words the statements about a license that the audit log has. Most statements are recorded as their effects instead.

use ledger::sale::{Cause, StateLicense, Statement};

pub(super) fn stated(state: &StateLicense) -> String {
    let texts: Vec<_> = state.statements.iter().filter_map(worded).collect();
    if texts.is_empty() {
        return "the license's values are unchanged".to_owned();
    }
    texts.join("; ")
}

fn worded(statement: &Statement) -> Option<String> {
    Some(match *statement {
        Statement::NewPeriod => "a new period of the meters began".to_owned(),
        Statement::FallBack => "the license has ended, and has the free plan that follows".to_owned(),
        Statement::Reinstate { .. } => "the suspensions by staff were lifted, and another remains".to_owned(),
        Statement::Suspended(cause, is_suspended) => {
            let cause = match cause {
                Cause::Staff => "staff",
                Cause::Import => "an import",
                Cause::Batch => "its batch",
                Cause::Paused => "a pause",
                Cause::Disputed => "a dispute",
                Cause::NotGranted => "the grant",
            };
            format!(
                "{} by {cause}",
                if is_suspended { "suspended" } else { "not suspended" }
            )
        }
        _ => return None,
    })
}
