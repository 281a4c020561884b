//! Sites that have not reached cluster version 5.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::ClusterId;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use trust::{AuditHash, Continuation, GrantClaims, RequestClaims, SigningKey, SiteState};
use usher_api::Timestamp;
use usher_node::documents::{self, Document, Transaction};
use usher_node::signer::{point, seconds};

use crate::support::{TestServer, text};

const ADVICE: &str = "upgrade the site to release 0.5.0 or later";

/// The vendor's record of a site.
#[derive(Serialize, Deserialize)]
struct SiteRecord(Value);

impl Document for SiteRecord {
    const COLLECTION: Collection = Collection::named("sites");
}

fn site_key() -> SigningKey {
    SigningKey::from_seed([7; 32].into())
}

/// Returns the first request of a site that states this version.
fn request(vendor: &TestServer, version: Option<u32>) -> String {
    let stated = version.map(|version| Continuation::of_site(version, &vendor.keys.secrets.roots, None));
    let claims = RequestClaims {
        cluster: ClusterId::from_bytes([7; 16]).to_string().parse().unwrap(),
        serial: 0,
        state: SiteState {
            at: seconds(vendor.server.node().cluster().ledger(Ledger::at)),
            epoch: 0,
            size: 1,
            root: AuditHash([1; 32]),
        },
        continues: Vec::from_iter(stated),
        counts: Vec::new(),
    };
    trust::sign_request(&site_key(), &claims).unwrap()
}

/// Replaces the only site's last grant by one that states this version, as an earlier release stored it.
async fn store_grant(vendor: &TestServer, version: Option<u32>) -> GrantClaims {
    let (cluster, secrets) = (vendor.server.node().cluster(), &vendor.keys.secrets);
    let mut record = cluster.ledger(documents::all::<SiteRecord>).next().unwrap();
    let grant = GrantClaims {
        version,
        ..trust::read_grant_unverified(&text(&record.value.0["grant"])).unwrap()
    };
    let chain = trust::verify_chain_undated(&secrets.chain, &secrets.roots).unwrap();
    let (certificate, site) = (&secrets.chain[0], site_key().public());
    let file = trust::issue_grant(&secrets.signing, certificate, chain.leaf(), site, &grant);
    record.value.0["grant"] = file.unwrap().into();
    let mut transaction = Transaction::default();
    transaction.update(&record);
    transaction.commit(cluster, &*vendor.platform.entropy).await.unwrap();
    grant
}

async fn notices(vendor: &TestServer) -> String {
    vendor.get("/cluster").await.expect(200)["notices"].to_string()
}

#[tokio::test]
async fn a_request_below_version_5_is_refused_with_the_advice_to_upgrade() {
    let vendor = TestServer::start().await;
    for version in [None, Some(4)] {
        for path in ["/sites", "/sites/preview", "/sites/renewals", "/grant/inspect"] {
            let answer = vendor.post(path, json!({"file": request(&vendor, version)})).await;
            let detail = text(&answer.problem(400, "INVALID_REQUEST")["detail"]);
            assert!(detail.contains(ADVICE), "{path}, {version:?}: {detail}");
        }
    }
}

#[tokio::test]
async fn status_names_a_site_whose_last_grant_is_below_version_5_until_it_renews() {
    let vendor = Box::pin(TestServer::start().await.restart_for_sites()).await;
    let sold = vendor.sell(json!({"seats": 4})).await;
    let issue = async || {
        let new = json!({"file": request(&vendor, Some(5)), "licenses": [sold.license], "allow": true});
        vendor.post("/sites", new).await.expect(200);
        assert!(!notices(&vendor).await.contains(ADVICE));
    };
    issue().await;
    for version in [None, Some(4)] {
        let grant = store_grant(&vendor, version).await;
        let (said, end) = (notices(&vendor).await, Timestamp(point(grant.expires_at)).to_string());
        let parts = [grant.cluster.as_str(), &end, ADVICE];
        assert!(parts.iter().all(|part| said.contains(part)), "{said}");
    }
    issue().await;
}
