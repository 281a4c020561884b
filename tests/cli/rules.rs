//! Commands that change rules say who gains and who loses.

use crate::usher::{Dev, at_terminal, directory, shown};

/// A server, and the id of a license without units.
fn start() -> (Dev, String) {
    let dev = Dev::start();
    let id = dev.usher("license list -o json").json()["items"][0]["id"]
        .as_str()
        .unwrap()
        .to_owned();
    (dev, id)
}

fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part}\n{text}");
    }
}

#[test]
fn a_file_in_a_windows_code_page_is_read_only_in_the_encoding_that_the_user_names() {
    let ((dev, id), folder) = (start(), directory());
    let file = folder.path().join("vendor.opt");
    let import = format!(
        "license rules import {id} {} --yes --seats-feature studio",
        shown(&file)
    );
    let saved = || dev.usher(&format!("license rules list {id} -o json")).json();
    for (bytes, encoding, number, name) in [
        (&b"\xe8\xe2\xe0\xed"[..], "windows-1251", "3\n", "иван"),
        (b"milo\x9a", "windows-1252", "1\n", "miloš"),
    ] {
        std::fs::write(
            &file,
            [b"GROUP team ", bytes, b" ann\r\nINCLUDE studio GROUP team\r\n"].concat(),
        )
        .unwrap();
        let before = saved();
        let refused = dev.usher(&import).expect_code(1).err;
        assert_has(&refused, &["vendor.opt is not saved as UTF-8", "--encoding"]);
        assert_eq!(saved(), before);

        dev.usher(&format!("{import} --encoding {encoding}")).expect_code(0);
        let groups = saved()["groups"].clone();
        assert_has(&groups.to_string(), &[&format!("\"{name}\""), "\"ann\""]);

        let asked = at_terminal(&dev.command(&import), number).expect_code(0).out;
        assert_has(
            &asked,
            &[
                &format!("({encoding}): {name}"),
                &format!("Next time, --encoding {encoding}"),
            ],
        );
        assert_eq!(saved()["groups"], groups);
    }
}

#[test]
fn rules_in_json_and_the_text_of_a_mail_take_an_encoding_too() {
    let ((dev, id), folder) = (start(), directory());
    let file = folder.path().join("text");
    let rules = b"{\"rules\": [{\"effect\": \"deny\", \"match\": {\"system_users\": [\"milo\x9a\"]}}]}";
    let kinds = dev.usher("mail templates -o json").json();
    let kind = kinds["items"][0]["kind"].as_str().unwrap();
    let mail = [b"milo\x9a\n", kinds["items"][0]["body"].as_str().unwrap().as_bytes()].concat();
    for (command, bytes) in [
        (format!("license rules set {id} --file"), &rules[..]),
        (format!("mail template {kind} --body-file"), &mail),
    ] {
        std::fs::write(&file, bytes).unwrap();
        let command = format!("{command} {}", shown(&file));
        assert_has(&dev.usher(&command).expect_code(1).err, &["--encoding"]);
        let saved = dev.usher(&format!("{command} --encoding windows-1252"));
        assert_has(&saved.expect_code(0).out, &["miloš"]);
    }
}

#[test]
fn the_feature_for_the_seats_is_named_and_can_be_chosen() {
    let ((dev, id), folder) = (start(), directory());
    let file = folder.path().join("vendor.opt");
    std::fs::write(&file, "EXCLUDE addon USER jo\nEXCLUDE studio USER eve\n").unwrap();
    let import = format!("license rules import {id} {} --yes --partial", shown(&file));
    let guessed = dev.usher(&import).expect_code(0).err;
    assert_has(
        &guessed,
        &[
            "about addon apply",
            "--seats-feature",
            "denied the license (1): system user jo.",
        ],
    );
    let chosen = dev
        .usher(&format!("{import} --seats-feature Studio"))
        .expect_code(0)
        .err;
    assert_has(
        &chosen,
        &[
            "This drops 1 rule: \"deny seats for system user jo\".",
            "admitted to the license (1): system user jo.",
            "denied the license (1): system user eve.",
        ],
    );
    let asked = at_terminal(&dev.command(&import), "3\n").expect_code(0).out;
    assert_has(
        &asked,
        &["3  none of them", "admitted to the license (1): system user eve."],
    );
}

#[test]
fn replacing_members_or_rules_names_who_loses_and_asks_a_person() {
    let (dev, id) = start();
    let rules = |verb: &str, rest: &str| format!("license rules {verb} {id} {rest}");
    let said = |verb, rest| dev.usher(&rules(verb, rest)).expect_code(0).err;
    said("group", "cfd --system-user ann --system-user bob");
    assert_has(
        &said("add", "allow --group cfd"),
        &["Rule 1 has no effect: no rule denies seats"],
    );
    assert_has(
        &said("add", "deny"),
        &["Newly denied the license (1): everyone whom no rule names."],
    );
    let replace = dev.command(&rules("group", "cfd --system-user cy"));
    assert_has(
        &at_terminal(&replace, "n\n").expect_code(1).out,
        &[
            "The group cfd loses 2 members: system user ann, system user bob.",
            "Newly denied the license (2): system user ann, system user bob.",
            "Newly admitted to the license (1): system user cy.",
            "Nothing was changed.",
        ],
    );
    // Ann is still a member.
    assert_has(
        &said("remove", "1"),
        &[
            "\"allow seats for group cfd\"",
            "denied the license (2): system user ann",
        ],
    );
}

#[test]
fn a_rule_that_may_never_match_gets_a_warning_however_it_is_entered() {
    let ((dev, id), folder) = (start(), directory());
    let file = folder.path().join("vendor.opt");
    std::fs::write(&file, "INCLUDE studio internet 172.16.7.*\n").unwrap();
    let imported = dev.usher(&format!("license rules import {id} {} --yes", shown(&file)));
    assert_has(&imported.expect_code(0).err, &["without NAT: network 172.16.7.0/24"]);
    for (rule, warning) in [
        (
            "priority 1 --network 192.168.0.0/16",
            "network 192.168.0.0/16. For an office behind NAT",
        ),
        ("priority 2 --host 10.1.0.0/16", "is an IP address"),
        ("priority 3 --host 'ws-??'", "the only wildcard is *"),
        ("priority 4 --user ann", "a login name is a system user"),
        ("borrow 0 --network 192.0.2.0/24", "which no loan matches"),
    ] {
        assert_has(
            &dev.usher(&format!("license rules add {id} {rule}")).expect_code(0).err,
            &[warning],
        );
    }
}
