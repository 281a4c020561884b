//! The cluster: creation, joining and leaving, tokens, upgrades and recovery.

use std::sync::Arc;

use ledger::actor::Actor;
use ledger::catalogue::SetBranding;
use ledger::cluster::{NewNode, Scope};
use ledger::command::Command;
use ledger::id::{ApiTokenId, ClusterId, CustomerId, JoinTokenId, NodeId, SecretHash};
use ledger::outcome::Outcome;
use ledger::people::Role;
use ledger::time::{At, Span};

use crate::catalogue::customer;
use crate::format::Log;
use crate::log::{Recording, START, VERSION};
use crate::random::cluster::raise;
use crate::values::{DAY, YEAR_10000, email, id, text, url};

/// If the first command does not create the cluster, no later command can.
pub(crate) fn record_not_founded() -> Log {
    let mut log = Recording::at_first_version("not founded");
    log.refuse(found(NewNode {
        name: "".into(),
        ..node(1)
    }));
    log.refuse(found(node(1)));
    log.finish()
}

pub(crate) fn record() -> Log {
    let mut log = Recording::at_first_version("cluster");
    log.accept(found(node(1)));
    log.accept(raise(VERSION));
    log.refuse(found(node(1)));
    join_tokens(&mut log);
    let second = admissions(&mut log);
    nodes(&mut log, second);
    api_tokens(&mut log);
    issued_tokens(&mut log);
    branding(&mut log);
    log.accept(Command::StepClock {
        from: START,
        to: START.after(DAY),
    });
    for epoch in [0, 2] {
        log.refuse(Command::BeginEpoch { epoch });
    }
    log.accept(Command::BeginEpoch { epoch: 1 });
    log.accept(join_token((7, log.at.after(DAY))));
    log.accept(admit((7, 7, node(7), None)));
    log.finish()
}

/// Raises the cluster version as the log's very last command, because other rules apply afterwards.
pub(crate) fn record_upgrade() -> Log {
    let mut log = Recording::at_first_version("upgrade");
    log.accept(found(node(1)));
    log.refuse(raise(1));
    log.accept(raise(VERSION));
    log.refuse(raise(VERSION));
    log.accept(raise(VERSION + 1));
    log.finish()
}

pub(crate) fn found(node: NewNode) -> Command {
    Command::FoundCluster {
        cluster: ClusterId::from_bytes(id(1)),
        node,
    }
}

pub(crate) fn node(number: u16) -> NewNode {
    NewNode {
        name: format!("node-{number}").into(),
        peer_address: "10.0.0.1:7443".into(),
        api_url: "https://node.example".into(),
        spki: SecretHash::from_bytes(id(number)),
    }
}

fn join_token((number, expires_at): (u16, At)) -> Command {
    Command::CreateJoinToken {
        id: JoinTokenId::from_bytes(id(number)),
        secret: SecretHash::from_bytes(id(number)),
        expires_at,
    }
}

fn join_tokens(log: &mut Recording) {
    log.accept(join_token((1, START.after(DAY))));
    log.refuse_each(
        &(2, START.after(Span::from_ms(1))),
        &[
            |asked| asked.1 = YEAR_10000,
            |asked| asked.1 = START,
            |asked| asked.0 = 1,
        ],
        join_token,
    );
    log.accept(join_token((2, START.after(Span::from_ms(1)))));
    log.accept(join_token((3, START.after(DAY))));
}

/// A join token, its secret, the node that presents it, and the node to replace.
type Admission = (u16, u16, NewNode, Option<u64>);

fn admit((token, secret, node, replaces): Admission) -> Command {
    Command::AdmitNode {
        token: JoinTokenId::from_bytes(id(token)),
        secret: SecretHash::from_bytes(id(secret)),
        node,
        replaces: replaces.map(NodeId::new),
    }
}

fn admissions(log: &mut Recording) -> NodeId {
    // The token expires at exactly this time.
    log.skip(Span::from_ms(1));
    log.refuse(admit((2, 2, node(2), None)));
    let largest = NewNode {
        name: text(200),
        peer_address: format!("{}:65535", "a".repeat(253)).into(),
        api_url: url("http://", 200),
        spki: SecretHash::from_bytes(id(2)),
    };
    let valid = (1, 1, largest, Some(1));
    log.refuse_each(
        &valid,
        &[
            |asked| asked.0 = 99,
            |asked| asked.1 = 99,
            |asked| asked.2.name = text(201),
            |asked| asked.2.peer_address = "a".into(),
            |asked| asked.2.peer_address = ":7443".into(),
            |asked| asked.2.peer_address = "a b:7443".into(),
            |asked| asked.2.peer_address = "a:0".into(),
            |asked| asked.2.peer_address = "a:65536".into(),
            |asked| asked.2.peer_address = format!("{}:1", "a".repeat(254)).into(),
            |asked| asked.2.api_url = "ftp://a".into(),
            |asked| asked.2.api_url = url("https://", 201),
            |asked| asked.3 = Some(99),
            |asked| asked.2.spki = SecretHash::from_bytes(id(1)),
        ],
        admit,
    );
    let Outcome::Admitted { node: second } = log.accept(admit(valid.clone())) else {
        panic!("a node is admitted")
    };
    // The same node repeats its request. Then another node tries the used token.
    log.accept(admit(valid.clone()));
    log.refuse(admit((1, 1, node(3), None)));
    second
}

fn nodes(log: &mut Recording, second: NodeId) {
    let update = |(node, peer_address, api_url): (NodeId, Arc<str>, Arc<str>)| Command::UpdateNode {
        node,
        peer_address,
        api_url,
    };
    let valid = (second, "node-2.example:7443".into(), "https://node-2.example".into());
    log.refuse_each(
        &valid,
        &[
            |asked| asked.1 = "node-2.example".into(),
            |asked| asked.2 = "node-2.example".into(),
            |asked| asked.0 = NodeId::new(99),
        ],
        update,
    );
    log.accept(update(valid.clone()));
    let (first, unknown) = (NodeId::new(1), NodeId::new(99));
    log.refuse(Command::RemoveNode { node: unknown });
    log.accept(Command::RemoveNode { node: second });
    log.accept(Command::RemoveNode { node: second });
    log.refuse(Command::RemoveNode { node: first });
    log.refuse(update(valid));
    // A removed node can neither use its token again nor be replaced, and its key stays taken.
    let removed = NewNode {
        spki: SecretHash::from_bytes(id(2)),
        ..node(2)
    };
    log.refuse(admit((1, 1, removed.clone(), None)));
    log.refuse(admit((3, 3, removed, None)));
    log.refuse(admit((3, 3, node(4), Some(second.get()))));
    log.accept(admit((3, 3, node(4), None)));
}

/// A token's number, the number of its secret, and the token's name, scope and expiry.
type NewToken = (u16, u16, Arc<str>, Scope, Option<At>);

fn create_token((number, secret, name, scope, expires_at): NewToken) -> Command {
    Command::CreateApiToken {
        id: ApiTokenId::from_bytes(id(number)),
        name,
        secret: SecretHash::from_bytes(id(secret)),
        scope,
        expires_at,
    }
}

fn issue_token((number, secret, name, scope, expires_at): NewToken) -> Command {
    Command::IssueApiToken {
        id: ApiTokenId::from_bytes(id(number)),
        name,
        secret: SecretHash::from_bytes(id(secret)),
        scope,
        expires_at,
    }
}

fn revoke_token(number: u16) -> Command {
    Command::RevokeApiToken {
        id: ApiTokenId::from_bytes(id(number)),
    }
}

fn api_tokens(log: &mut Recording) {
    log.accept(create_token((1, 1, text(200), Scope::Admin, None)));
    let end = log.at.after(Span::from_ms(1));
    log.refuse_each(
        &(2, 2, text(200), Scope::Admin, Some(end)),
        &[
            |asked| asked.2 = text(201),
            |asked| asked.4 = Some(YEAR_10000),
            |asked| asked.4 = Some(START),
            |asked| asked.0 = 1,
            |asked| asked.1 = 1,
        ],
        create_token,
    );
    log.accept(create_token((2, 2, text(200), Scope::Admin, Some(end))));
    log.accept(create_token((3, 3, "beats".into(), Scope::Heartbeats, None)));
    log.refuse(revoke_token(99));
    log.accept(revoke_token(3));
    log.accept(revoke_token(3));
    // The other admin token expires at this moment.
    log.skip(Span::from_ms(1));
    log.refuse(revoke_token(1));
    log.accept(create_token((4, 4, "another".into(), Scope::Admin, None)));
    log.accept(revoke_token(1));
    log.accept(revoke_token(2));
    log.refuse(revoke_token(4));
}

fn issued_tokens(log: &mut Recording) {
    log.accept(Command::CreateCustomer(customer(1)));
    log.actor = Actor::Token(ApiTokenId::from_bytes(id(4)));
    let own = Scope::As(Role::Member(CustomerId::from_bytes(id(1))));
    log.refuse_each(
        &(10, 10, text(200), own, None),
        &[
            |asked| asked.3 = Scope::As(Role::Member(CustomerId::from_bytes(id(99)))),
            |asked| asked.3 = Scope::As(Role::MemberAdmin(CustomerId::from_bytes(id(99)))),
            |asked| asked.3 = Scope::As(Role::Owner),
            |asked| asked.2 = text(201),
            |asked| asked.0 = 4,
        ],
        issue_token,
    );
    let scopes = [
        own,
        Scope::As(Role::Operator),
        Scope::As(Role::Support),
        Scope::As(Role::Auditor),
        Scope::Admin,
    ];
    for (number, scope) in (10..).zip(scopes) {
        log.accept(issue_token((number, number, text(200), scope, None)));
    }
    // A use is recorded at most once a minute, and only for tokens that exist.
    for ms in [0, 59_999, 1] {
        log.skip(Span::from_ms(ms));
        log.accept(Command::NoteUse {
            logins: Vec::new(),
            tokens: [4, 10, 99].map(|number| ApiTokenId::from_bytes(id(number))).to_vec(),
        });
    }
    log.actor = Actor::System;
}

fn branding(log: &mut Recording) {
    let valid = SetBranding {
        if_version: Some(0),
        name: Some(text(200)),
        colour: Some("#09afAF".to_lowercase().into()),
        support: Some(url("https://", 200)),
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.name = Some(text(201)),
            |asked| asked.colour = Some("123456".into()),
            |asked| asked.colour = Some("#12345".into()),
            |asked| asked.colour = Some("#1234567".into()),
            |asked| asked.colour = Some("#12345F".into()),
            |asked| asked.colour = Some("#12345g".into()),
            |asked| asked.support = Some(url("https://", 201)),
            |asked| asked.support = Some("http://example.com".into()),
            |asked| asked.if_version = Some(1),
        ],
        Command::SetBranding,
    );
    log.accept(Command::SetBranding(valid));
    let by_mail = SetBranding {
        if_version: Some(1),
        name: None,
        colour: None,
        support: Some(email(254)),
    };
    log.accept(Command::SetBranding(by_mail));
    log.accept(Command::SetBranding(SetBranding {
        if_version: None,
        name: None,
        colour: None,
        support: None,
    }));
}
