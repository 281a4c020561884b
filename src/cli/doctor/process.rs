//! Whether the server runs and is ready, and how many files it may open.

use std::fs;

use usher::server::Migration;
use usher_node::listener::{ServeLimits, descriptors};

use super::finding::Finding;
use super::machine::Machine;

pub(super) fn server(machine: &Machine) -> Finding {
    let Some(server) = &machine.server else {
        return stopped(machine);
    };
    let is_problem = |line: &&str| !line.ends_with(": ok") && !line.contains(": warning: ");
    let problems: Vec<&str> = server.readiness.lines().filter(is_problem).collect();
    if problems.is_empty() {
        return Finding::ok("running and ready");
    }
    Finding::fail(
        format!("running, but not ready\n{}", problems.join("\n")),
        "Fix the other findings first. The server's log and `usher status` show more.",
    )
}

fn stopped(machine: &Machine) -> Finding {
    if machine.keys.is_none() {
        return Finding::ok("this machine is not a node yet");
    }
    if let Ok(why) = fs::read_to_string(machine.config.data_dir().join("EXCLUDED")) {
        return Finding::fail("this node is excluded from its cluster", why.trim());
    }
    Finding::warn(
        format!(
            "not running at {}, so its peers are not known",
            machine.config.ops.listen
        ),
        "Start it. If it stops again, the last lines of its log show why.",
    )
}

pub(super) fn limits(machine: &Machine) -> Finding {
    let (who, allowed) = match machine.metric("process_max_fds") {
        Some(allowed) => ("the server", allowed),
        None => ("a server that is started from here", descriptors::raise()),
    };
    let wanted = ServeLimits {
        connections_max: usize::try_from(machine.config.limits.connections_max.get()).unwrap_or(usize::MAX),
        ..ServeLimits::default()
    };
    let memory = machine.metric("usher_memory_limit_bytes");
    let wanted = memory.map_or(wanted, |bytes| wanted.within_memory(bytes));
    let detail = format!("{who} may open {allowed} files");
    if wanted.within_descriptors(allowed) == wanted {
        return Finding::ok(detail);
    }
    Finding::warn(
        format!("{detail}, too few for {} connections", wanted.connections_max),
        "Raise LimitNOFILE= of the service or `ulimit -n`, or lower limits.connections_max.",
    )
}

/// Reports data that keeps a stopped node from starting, because it must be migrated together with its peers.
pub(super) async fn older_data(machine: &Machine) -> Option<Finding> {
    let migration = Migration::of(&machine.config.data_dir()).await.ok()?;
    let refusal = migration.check_peers(machine.config.upgrade.from_older).err()?;
    Some(Finding::fail(refusal.to_string(), "Choose one of these ways."))
}
