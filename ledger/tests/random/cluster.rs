//! Commands about the cluster and its settings.

use ledger::catalogue::SetBranding;
use ledger::cluster::{BeginEpoch, EpochCause, FirstNode, NewNode};
use ledger::command::Command;
use ledger::history::SetRetention;
use ledger::id::{ClusterId, EpochId, JoinTokenId, NodeId, SecretHash};
use ledger::time::At;

use super::dice::{Dice, Maker};

pub(crate) const CLUSTER: &[Maker] = &[
    Maker(1, |_| found()),
    Maker(2, |dice| {
        let token = dice.byte(2);
        Command::CreateJoinToken {
            id: JoinTokenId::from_bytes([token; JoinTokenId::BYTES]),
            secret: SecretHash::from_bytes([token; 32]),
            expires_at: dice.within(2_000),
        }
    }),
    Maker(3, |dice| {
        let token = dice.byte(2);
        Command::AdmitNode {
            token: JoinTokenId::from_bytes([token; JoinTokenId::BYTES]),
            secret: SecretHash::from_bytes([token; 32]),
            node: new_node(dice.byte(4)),
            replaces: dice.maybe(node),
        }
    }),
    Maker(1, |dice| Command::UpdateNode {
        node: node(dice),
        peer_address: dice.text("node.example:744", 3),
        api_url: "https://node.example".into(),
    }),
    Maker(2, |dice| Command::RemoveNode { node: node(dice) }),
    STEP,
    Maker(2, |dice| raise(1 + u32::from(dice.byte(3)))),
    Maker(1, |dice| Command::BeginEpoch {
        epoch: next_epoch(dice),
    }),
    EPOCH,
    Maker(1, |dice| {
        Command::SetBranding(SetBranding {
            if_version: dice.maybe(|dice| dice.byte(2).into()),
            name: dice.maybe(|dice| dice.text("Vendor ", 2)),
            colour: None,
            support: None,
        })
    }),
    Maker(1, |dice| {
        Command::SetRetention(SetRetention {
            if_version: None,
            session_days: dice.maybe(|dice| 6 + u32::from(dice.byte(4))),
            usage_days: dice.maybe(|dice| 30 + u32::from(dice.byte(4))),
        })
    }),
];

pub(super) const STEP: Maker = Maker(1, |dice| Command::StepClock {
    from: dice.ledger.at(),
    to: dice.now,
});

pub(super) const LAG: Maker = Maker(1, |dice| Command::NoteClockLag {
    since: (!dice.one_in(4)).then(|| dice.ledger.at()),
});

pub(super) const EPOCH: Maker = Maker(2, |dice| {
    let to = At::from_ms(dice.now.ms() - 1_000 * u64::from(dice.below(300)));
    let causes = [
        EpochCause::Restored,
        EpochCause::MajorityLost,
        EpochCause::ClockSetBack { to },
    ];
    Command::BeginEpochFrom(BeginEpoch {
        number: next_epoch(dice),
        id: EpochId::from_bytes(dice.fresh()),
        cause: causes[usize::from(dice.byte(3))],
        continues_from: dice.ledger.at(),
        node: if dice.one_in(2) {
            FirstNode::Survivor(node(dice))
        } else {
            FirstNode::New(new_node(dice.byte(9)))
        },
        cluster: dice.maybe(|dice| ClusterId::from_bytes(dice.fresh())),
    })
});

/// The first command of a cluster.
pub(crate) fn found() -> Command {
    Command::FoundCluster {
        cluster: ClusterId::from_bytes([1; ClusterId::BYTES]),
        node: new_node(0),
    }
}

pub(crate) fn raise(version: u32) -> Command {
    Command::RaiseClusterVersion {
        version: version.into(),
    }
}

fn new_node(number: u8) -> NewNode {
    NewNode {
        name: format!("node-{number}").into(),
        peer_address: "node.example:7443".into(),
        api_url: "https://node.example".into(),
        spki: SecretHash::from_bytes([number; 32]),
    }
}

fn node(dice: &mut Dice<'_>) -> NodeId {
    let found = dice.one_of(dice.ledger.nodes());
    found.map_or(NodeId::new(1), |node| node.id)
}

fn next_epoch(dice: &mut Dice<'_>) -> u16 {
    dice.ledger.seq().epoch() + 1 + u16::from(dice.one_in(5))
}
