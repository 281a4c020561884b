//! The vectors of permits, endless certificates, withdrawn keys and session token 2.

use serde_json::{Value, json};

use super::{CERTIFIED, CERTIFIED_UNTIL, Case, GRACE_MAX, HARDWARE_ID, ISSUED, World, roots};
use crate::forge::{
    ENDLESS, ISSUER, Key, PERMIT, SESSION, SESSION_2, base64url, parts, sha256, sorted, with, with_stray_bits, without,
};

/// The measured parts of the machine, and a part of another one.
const PARTS: [&str; 3] = [
    "00112233445566778899aabbccddeeff",
    "11112233445566778899aabbccddeeff",
    "22112233445566778899aabbccddeeff",
];
const OTHER: &str = "99112233445566778899aabbccddeeff";
const LICENSE: &str = "lic_5t2c9b0x7m4k1z8f3q6h0d";

fn short_hash(text: &str) -> String {
    let first: [u8; 16] = sha256(text)[..16].try_into().expect("a hash has 32 bytes");
    format!("{:032x}", u128::from_be_bytes(first))
}

fn bound(part: &str) -> String {
    short_hash(&format!("{LICENSE}:{part}"))
}

/// The parts of the valid permits.
struct Permits {
    world: World,
    claims: Value,
    /// The claims of the endless certificate.
    endless: Value,
    expectations: Value,
}

impl Permits {
    fn new() -> Self {
        let world = World::new();
        let claims = json!({
            "iss": "clu_0g8d4r7kq2v05n1x3t6w9y", "aud": "coditect", "lic": LICENSE, "cus": "cus_7w4n1y8d5r2v9k6t3p0m8c",
            "plan": "home", "act": "act_0123456789abcdef", "seq": 41_297, "iat": ISSUED, "since": ISSUED - 5_000,
            "exp": ISSUED + 86_400, "chk": 3_600, "hw": PARTS.map(bound), "mac": "0f".repeat(16),
            "end": ISSUED + 80_000, "upd": ISSUED + 1_000_000, "trial": true, "ent": {"gpu": true, "projects": 20},
        });
        let endless = without(&without(&without(&world.certificate, "exp"), "path"), "grace_max");
        Self {
            claims: sorted(claims),
            endless,
            expectations: json!({"now": ISSUED + 10, "product": "coditect", "hardware": PARTS}),
            world,
        }
    }

    fn permit(&self, changes: &Value) -> String {
        self.world.cluster.sign(PERMIT, &with(&self.claims, changes))
    }

    fn endless_claims(&self) -> Value {
        without(&without(&without(&self.claims, "exp"), "end"), "trial")
    }

    fn endless_permit(&self, changes: &Value) -> String {
        self.world.cluster.sign(PERMIT, &with(&self.endless_claims(), changes))
    }

    fn endless_certificate(&self, changes: &Value) -> String {
        self.world.root.sign(ENDLESS, &with(&self.endless, changes))
    }

    /// `case` with the valid endless permit and its certificate.
    fn endless(&self, case: Case) -> Case {
        case.token(self.endless_permit(&json!({})))
            .chain(&[self.endless_certificate(&json!({}))])
    }

    fn expecting(&self, case: Case, changes: &Value) -> Case {
        case.expectations(&with(&self.expectations, changes))
    }

    fn withdrawn(&self, case: Case, key: &Key) -> Case {
        let roots = roots(&[&self.world.root, &self.world.other_root]);
        case.change("roots", &with(&roots, &json!({"withdrawn": [key.kid]})))
    }

    /// A token of the cluster with white space after its claims that gives it at least this length.
    fn padded(&self, typ: &str, claims: &Value, length: usize) -> String {
        let sign = |spaces| {
            self.world
                .cluster
                .sign_text(typ, format!("{claims}{}", " ".repeat(spaces)))
        };
        let nearly = (length - sign(0).len()) * 3 / 4 - 4;
        (nearly..length)
            .map(sign)
            .find(|token| token.len() >= length)
            .expect("some white space makes it so long")
    }

    fn good(&self) -> Vec<Case> {
        let ([system, board, adapter], none) = (PARTS, json!({}));
        let on = |name, parts: Value| self.expecting(Case::good(name), &json!({"hardware": parts}));
        vec![
            Case::good("as_it_stands"),
            Case::good("chain_of_two").chain(&self.world.chain_of_two(&none, &none)),
            Case::good("nothing_expected_but_the_time").expectations(&json!({"now": ISSUED})),
            Case::good("unknown_claims_are_ignored").token(self.permit(&json!({"new": [null, {"a": 1}]}))),
            Case::good("life_up_to_grace_max").token(self.permit(&json!({"exp": ISSUED + GRACE_MAX}))),
            Case::good("life_up_to_the_certificates_end")
                .token(self.permit(&json!({"iat": CERTIFIED_UNTIL - 10, "exp": CERTIFIED_UNTIL}))),
            Case::good("long_permit").token(self.padded(PERMIT, &self.claims, 8_191)),
            self.expecting(
                Case::good("own_end_is_not_compared"),
                &json!({"now": CERTIFIED_UNTIL - 1}),
            ),
            on("system_replaced", json!([OTHER, board, adapter])),
            on("board_replaced", json!([system, OTHER, adapter])),
            on("adapter_removed", json!([system, board, null])),
            on("one_part_each", json!([system, null, null]))
                .token(self.permit(&json!({"hw": [bound(system), "", ""]}))),
            self.withdrawn(Case::good("another_key_withdrawn"), &self.world.stranger),
            self.endless(Case::good("endless")),
            self.expecting(
                self.endless(Case::good("endless_in_the_far_future")),
                &json!({"now": 200_000_000_000_u64}),
            ),
            self.expecting(
                self.endless(Case::good("endless_with_the_clock_at_zero")),
                &json!({"now": 0}),
            ),
            self.endless(Case::good("endless_300_seconds_before_its_certificate"))
                .token(self.endless_permit(&json!({"iat": CERTIFIED - 300}))),
        ]
    }

    fn bad_forms(&self) -> Vec<Case> {
        let World {
            cluster,
            stranger,
            root,
            ..
        } = &self.world;
        let (good, text) = (self.permit(&json!({})), self.claims.to_string());
        let [header, claims, signature] = parts(&good);
        let longer = base64url(with(&self.claims, &json!({"exp": ISSUED + 86_401})).to_string());
        let endless = base64url(self.endless_claims().to_string());
        let unsigned = base64url(cluster.header(PERMIT).replace("Ed25519", "none"));
        vec![
            Case::bad("changed_claims", "bad_signature").token(format!("{header}.{longer}.{signature}")),
            self.endless(Case::bad("exp_removed", "bad_signature"))
                .token(format!("{header}.{endless}.{signature}")),
            Case::bad("signed_by_a_stranger", "wrong_signer").token(stranger.sign(PERMIT, &self.claims)),
            Case::bad("signed_by_the_root", "wrong_signer").token(root.sign(PERMIT, &self.claims)),
            Case::bad("stranger_under_the_clusters_kid", "bad_signature")
                .token(stranger.sign_under(&cluster.header(PERMIT), &text)),
            Case::bad("alg_none", "not_the_header").token(format!("{unsigned}.{claims}.{signature}")),
            Case::bad("no_signature", "not_base64url").token(format!("{header}.{claims}.")),
            Case::bad("stray_bits", "not_base64url").token(format!("{header}.{claims}.{}", with_stray_bits(signature))),
            Case::bad("two_parts", "not_three_parts").token(format!("{header}.{claims}")),
            Case::bad("too_long", "too_long").token(self.padded(PERMIT, &self.claims, 8_193)),
            Case::bad("session_token_as_permit", "wrong_type").token(cluster.sign(SESSION, &self.claims)),
            Case::bad("session_token_2_as_permit", "wrong_type").token(cluster.sign(SESSION_2, &self.claims)),
            Case::bad("exp_twice", "duplicate_name")
                .token(cluster.sign_text(PERMIT, text.replacen('{', "{\"exp\":1,", 1))),
            Case::bad("no_chain", "empty_chain").chain(&[]),
            Case::bad("other_vendor", "unknown_root").roots(&[&self.world.other_root]),
        ]
    }

    fn bad_claims(&self) -> Vec<Case> {
        let bad = |name, reason, changes: Value| Case::bad(name, reason).token(self.permit(&changes));
        let invalid = |name, changes| bad(name, "member_invalid", changes);
        let lacking = |name, claim| {
            Case::bad(name, "member_missing").token(self.world.cluster.sign(PERMIT, &without(&self.claims, claim)))
        };
        let [system, board, adapter] = PARTS;
        let on = |name, parts: Value| self.expecting(Case::bad(name, "wrong_hardware"), &json!({"hardware": parts}));
        vec![
            lacking("no_act", "act"),
            lacking("no_since", "since"),
            lacking("no_chk", "chk"),
            lacking("no_hw", "hw"),
            lacking("no_mac", "mac"),
            lacking("no_ent", "ent"),
            invalid("exp_null", json!({"exp": null})),
            invalid("upd_as_text", json!({"upd": "2027-01-01"})),
            invalid("end_negative", json!({"end": -1})),
            invalid("trial_false", json!({"trial": false})),
            invalid("act_of_a_session", json!({"act": "ses_b3xk9q2m7v4t8z1c"})),
            invalid("hw_of_two", json!({"hw": [bound(system), bound(board)]})),
            invalid("hw_not_hex", json!({"hw": ["*", "*", "*"]})),
            invalid("mac_too_short", json!({"mac": "0f"})),
            bad("other_cluster", "other_cluster", json!({"iss": "clu_other"})),
            bad(
                "product_not_certified",
                "product_not_certified",
                json!({"aud": "other"}),
            ),
            bad("other_product", "wrong_product", json!({"aud": "forge"})),
            bad("exp_before_iat", "times_out_of_order", json!({"exp": ISSUED - 1})),
            bad(
                "longer_than_grace_max",
                "grace_too_long",
                json!({"exp": ISSUED + GRACE_MAX + 1}),
            ),
            bad(
                "beyond_the_certificate",
                "outlives_certificate",
                json!({"iat": CERTIFIED_UNTIL, "exp": CERTIFIED_UNTIL + 1}),
            ),
            bad(
                "before_the_certificate",
                "certificate_not_yet_valid",
                json!({"iat": CERTIFIED - 301, "exp": CERTIFIED}),
            ),
            self.expecting(
                Case::bad("certificate_expired", "certificate_expired"),
                &json!({"now": CERTIFIED_UNTIL}),
            ),
            bad(
                "hardware_of_another_license",
                "wrong_hardware",
                json!({"lic": "lic_other"}),
            ),
            on("clone_of_the_disk", json!([system, OTHER, OTHER])),
            on("only_one_of_three_parts", json!([system, null, null])),
            on("parts_in_another_order", json!([board, adapter, system])),
            on("missing_parts_are_not_equal", json!([OTHER, null, null]))
                .token(self.permit(&json!({"hw": [bound(system), "", ""]}))),
            on("one_part_against_three", json!(PARTS)).token(self.permit(&json!({"hw": [bound(system), "", ""]}))),
            on("no_parts_at_all", json!([null, null, null])).token(self.permit(&json!({"hw": ["", "", ""]}))),
        ]
    }

    fn bad_endless(&self) -> Vec<Case> {
        let World {
            root,
            issuer,
            cluster,
            stranger,
            ..
        } = &self.world;
        let none = json!({});
        let (ordinary, endless) = (self.world.good_certificate(), self.endless_certificate(&none));
        let under = |name, reason, chain: &[String]| self.endless(Case::bad(name, reason)).chain(chain);
        let certified = |name, reason, changes: Value| under(name, reason, &[self.endless_certificate(&changes)]);
        let permit = |name, reason, changes: Value| {
            self.endless(Case::bad(name, reason))
                .token(self.endless_permit(&changes))
        };
        let by = |key: &Key| key.sign(ENDLESS, &with(&self.endless, &json!({"iss": key.kid})));
        let [parent, child] = self.world.chain_of_two(&none, &none);
        let withdrawn = |name| Case::bad(name, "withdrawn_key");
        vec![
            under(
                "endless_under_an_issuer_certificate",
                "wrong_type",
                std::slice::from_ref(&ordinary),
            ),
            Case::bad("exp_under_an_endless_certificate", "wrong_type").chain(std::slice::from_ref(&endless)),
            under("both_certificates", "wrong_type", &[endless.clone(), ordinary]),
            under("endless_certificate_twice", "wrong_type", &[endless.clone(), endless]),
            under(
                "endless_certificate_below_an_issuer",
                "wrong_type",
                &[parent.clone(), by(issuer)],
            ),
            under("endless_certificate_by_an_issuer", "unknown_root", &[by(issuer)]),
            under("endless_certificate_by_the_cluster", "unknown_root", &[by(cluster)]),
            under(
                "endless_certificate_forged",
                "bad_signature",
                &[stranger.sign_under(&root.header(ENDLESS), self.endless.to_string())],
            ),
            under(
                "issuer_claims_as_endless",
                "member_unknown",
                &[root.sign(ENDLESS, &self.world.certificate)],
            ),
            Case::bad("endless_claims_as_issuer", "member_missing").chain(&[root.sign(ISSUER, &self.endless)]),
            under(
                "endless_for_all_products",
                "member_missing",
                &[root.sign(ENDLESS, &without(&self.endless, "products"))],
            ),
            certified("endless_for_no_product", "member_invalid", json!({"products": []})),
            certified(
                "endless_with_an_unknown_limit",
                "member_unknown",
                json!({"machines": 1}),
            ),
            certified(
                "endless_iss_is_not_signer",
                "issuer_is_not_signer",
                json!({"iss": stranger.kid}),
            ),
            certified(
                "endless_for_another_key",
                "wrong_signer",
                json!({"key": stranger.jwk()}),
            ),
            permit("endless_other_cluster", "other_cluster", json!({"iss": "clu_other"})),
            permit(
                "endless_product_not_certified",
                "product_not_certified",
                json!({"aud": "other"}),
            ),
            permit("endless_other_product", "wrong_product", json!({"aud": "forge"})),
            permit(
                "endless_before_its_certificate",
                "certificate_not_yet_valid",
                json!({"iat": CERTIFIED - 301}),
            ),
            permit(
                "endless_other_machine",
                "wrong_hardware",
                json!({"hw": [bound(OTHER), "", ""]}),
            ),
            self.withdrawn(withdrawn("cluster_withdrawn"), cluster),
            self.withdrawn(withdrawn("root_withdrawn"), root),
            self.withdrawn(withdrawn("issuer_withdrawn").chain(&[parent, child]), issuer),
            self.withdrawn(self.endless(withdrawn("endless_cluster_withdrawn")), cluster),
            self.withdrawn(self.endless(withdrawn("endless_root_withdrawn")), root),
        ]
    }

    fn sessions(&self) -> Value {
        let (world, none) = (&self.world, json!({}));
        let claims = with(&world.session, &json!({"end": ISSUED + 100, "upd": ISSUED + 1_000_000}));
        let token = |changes: Value| world.cluster.sign(SESSION_2, &with(&claims, &changes));
        let good = [
            Case::good("as_it_stands"),
            Case::good("without_dates").token(world.cluster.sign(SESSION_2, &world.session)),
            Case::good("long_token").token(self.padded(SESSION_2, &claims, 8_191)),
            Case::good("first_type_ignores_dates").token(world.session(&json!({"end": "unknown claim"}))),
            Case::good("with_use").token(token(json!({"use": {"cores": u32::MAX, "solver": 1}, "sum": true}))),
            Case::good("default_use_that_adds_up").token(token(json!({"sum": true}))),
            Case::good("use_that_does_not_add_up").token(token(json!({"use": {"cores": 16}}))),
            Case::good("first_type_ignores_use").token(world.session(&json!({"use": {"cores": 16}, "sum": 1}))),
        ];
        let bad = [
            Case::bad("too_long", "too_long").token(self.padded(SESSION_2, &claims, 8_193)),
            Case::bad("first_type_has_no_more_room", "too_long").token(self.padded(SESSION, &claims, 1_025)),
            Case::bad("end_as_text", "member_invalid").token(token(json!({"end": "soon"}))),
            Case::bad("upd_null", "member_invalid").token(token(json!({"upd": null}))),
            Case::bad("use_as_list", "member_invalid").token(token(json!({"use": ["cores"]}))),
            Case::bad("use_null", "member_invalid").token(token(json!({"use": null}))),
            Case::bad("count_zero", "member_invalid").token(token(json!({"use": {"cores": 0}}))),
            Case::bad("count_negative", "member_invalid").token(token(json!({"use": {"cores": -1}}))),
            Case::bad("count_as_text", "member_invalid").token(token(json!({"use": {"cores": "16"}}))),
            Case::bad("count_true", "member_invalid").token(token(json!({"use": {"cores": true}}))),
            Case::bad("count_of_33_bits", "member_invalid").token(token(json!({"use": {"cores": 1_u64 << 32}}))),
            Case::bad("sum_false", "member_invalid").token(token(json!({"sum": false}))),
            Case::bad("sum_as_number", "member_invalid").token(token(json!({"sum": 1}))),
            Case::bad("grace_too_long", "grace_too_long").token(token(json!({"gex": ISSUED + GRACE_MAX + 1}))),
            Case::bad("signed_by_a_stranger", "wrong_signer").token(world.stranger.sign(SESSION_2, &claims)),
            Case::bad("permit_as_session_token", "wrong_type").token(world.cluster.sign(PERMIT, &world.session)),
            Case::bad("under_an_endless_certificate", "wrong_type").chain(&[self.endless_certificate(&none)]),
            self.withdrawn(Case::bad("cluster_withdrawn", "withdrawn_key"), &world.cluster),
            self.withdrawn(Case::bad("first_type_withdrawn", "withdrawn_key"), &world.cluster)
                .token(world.good_session()),
        ];
        json!({
            "roots": roots(&[&world.root]), "chain": [world.good_certificate()], "token": token(none),
            "expectations": world.expectations, "claims": claims, "good": listed(&good), "bad": listed(&bad),
        })
    }
}

fn listed(cases: &[Case]) -> Vec<Value> {
    cases.iter().map(Case::to_json).collect()
}

/// The text of `permit-v1.json`.
pub(crate) fn generate() -> String {
    let permits = Permits::new();
    let root = roots(&[&permits.world.root]);
    let bad_root = |name: &str, list: Value| json!({"name": name, "reason": "member_invalid", "text": with(&root, &json!({"withdrawn": list})).to_string()});
    let bad = [permits.bad_forms(), permits.bad_claims(), permits.bad_endless()];
    let file = json!({
        "about": [
            "Permits as in docs/reference/tokens.md, and the verdict on each. Generated by trust/examples/vectors.rs.",
            "The layout is that of session-v1.json: `token` is the permit, and a member of a case replaces the one above.",
            "`expectations.hardware` has the measured parts of the machine; null is a missing part.",
            "`hardware_id` gives `chosen_part`. `session_2` has the same layout, for the verification of session tokens.",
        ],
        "roots": root,
        "chain": [permits.world.good_certificate()],
        "token": permits.permit(&json!({})),
        "expectations": permits.expectations,
        "claims": permits.claims,
        "hardware_id": HARDWARE_ID,
        "chosen_part": short_hash(&format!("usher chosen hardware v1\0{HARDWARE_ID}")),
        "good": listed(&permits.good()),
        "bad": bad.iter().flat_map(|cases| listed(cases)).collect::<Vec<_>>(),
        "bad_roots": [
            bad_root("withdrawn_is_a_text", json!(permits.world.cluster.kid)),
            bad_root("withdrawn_has_no_key_id", json!(["cluster"])),
        ],
        "session_2": permits.sessions(),
    });
    serde_json::to_string_pretty(&sorted(file)).expect("a JSON value always prints") + "\n"
}
