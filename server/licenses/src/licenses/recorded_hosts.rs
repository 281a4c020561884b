//! Reads the host names of ended sessions and activations from the audit records of their grants.

use std::collections::BTreeMap;

use ledger::audit::{AuditEvent, AuditLeaf};
use ledger::id::{HolderKey, Seq, SessionNo};
use storage::checkpoint::StateFile;
use usher_api::http::problem::ApiError;

/// Returns the recorded host names by holder.
pub async fn recorded_hosts(
    file: &StateFile,
    sessions: Vec<SessionNo>,
) -> Result<BTreeMap<HolderKey, String>, ApiError> {
    // A session's number is that of the command that granted it.
    let commands = sessions.into_iter().map(|no| Seq::new(no.get())).collect();
    let mut hosts = BTreeMap::new();
    for record in file.audit_of_commands(commands).await.map_err(ApiError::internal)? {
        let (leaf, host) = AuditLeaf::decode(&record.leaf)
            .map_err(ApiError::internal)?
            .into_parts();
        let holder = match leaf.event {
            AuditEvent::Granted { holder, .. } => holder,
            AuditEvent::Activated { activation, .. } => activation.holder(),
            _ => continue,
        };
        hosts.extend(host.map(|host| (holder, host.to_string())));
    }
    Ok(hosts)
}
