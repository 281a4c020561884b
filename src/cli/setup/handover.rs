//! The files that the operator must copy from the machine, and the final message of `usher setup`.

use std::fs;
use std::os::unix::fs::{PermissionsExt, lchown};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use backup::{PrivateKey, PublicKey};
use serde_json::json;
use trust::RootSet;
use usher_node::config::{ApiUrl, Config};
use usher_node::installation::{RECOVERY_KEY_FILE, handover_folder};
use usher_node::keys::KeyFile;
use usher_node::{private_files, vendor_root};

use super::FOLDER;
use super::domain::Owner;
use super::machine::publish;
use crate::cli::backup::key::create_recovery_key;
use crate::cli::init;
use crate::cli::output::{Cell, Output, remark};

const CREATE_OWNER: &str = "sudo usher person create you@example.com 'Your Name' --role owner";

/// The folder for the keys of a cluster with a public name.
pub(super) fn folder(config: &Config) -> PathBuf {
    handover_folder(&config.data_dir())
}

/// The recovery key of an earlier run, or a new one.
pub(super) fn recovery_key(config: &Config) -> Result<PublicKey> {
    let file = folder(config).join(RECOVERY_KEY_FILE);
    if let Some(key) = config.backup.recovery_key.get() {
        Ok(*key)
    } else if file.exists() {
        read_recovery_key(&file)
    } else {
        private_files::make_directory(&folder(config))?;
        create_recovery_key(&file).with_context(|| format!("{} cannot be written", file.display()))
    }
}

pub(super) fn read_recovery_key(file: &Path) -> Result<PublicKey> {
    let key = PrivateKey::from_file(&pasted::read_file(file)?);
    Ok(key.with_context(|| file.display().to_string())?.public())
}

/// Moves keys that do not belong to the restored cluster out of the folder, so that the operator does not mistake them
/// for the real keys.
pub(super) fn set_aside_others(config: &Config, roots: &RootSet, recovery_key: PublicKey) -> Result<()> {
    let (folder, roots) = (folder(config), roots.to_json());
    let is_other_root =
        vendor_root::read_public(&folder.join(vendor_root::PUBLIC)).is_ok_and(|it| it.to_json() != roots);
    let is_other_key = read_recovery_key(&folder.join(RECOVERY_KEY_FILE)).is_ok_and(|it| it != recovery_key);
    let files = [
        (vendor_root::PRIVATE, is_other_root),
        (vendor_root::PUBLIC, is_other_root),
        (RECOVERY_KEY_FILE, is_other_key),
    ];
    let unused = folder.with_extension("unused");
    for (name, _) in files
        .into_iter()
        .filter(|(name, is_other)| *is_other && folder.join(name).exists())
    {
        private_files::make_directory(&unused)?;
        fs::rename(folder.join(name), unused.join(name))?;
        remark(&format!(
            "{name} is from an earlier run and does not belong to this cluster. It was moved to {}.",
            unused.display()
        ));
    }
    Ok(())
}

/// Moves a root key that an earlier run left in the current directory to the keys' folder, where the server can see it.
pub(super) fn collect_root_key(config: &Config, file: &Path) -> Result<()> {
    let target = folder(config).join(vendor_root::PRIVATE);
    if file == Path::new(FOLDER).join(vendor_root::PRIVATE) && !target.exists() {
        private_files::make_directory(&folder(config))?;
        private_files::create(&target, pasted::read_file(file)?.as_bytes())?;
        fs::remove_file(file)?;
        remark(&format!("{} is now in {}.", file.display(), folder(config).display()));
    }
    Ok(())
}

/// Sets the owner and mode of the keys' folder: the user who ran `sudo` can copy and delete the keys, and the server
/// can only see that they exist.
pub(super) fn release(config: &Config) -> Result<()> {
    let Ok(files) = fs::read_dir(folder(config)) else {
        return Ok(());
    };
    let [user, group] = ["SUDO_UID", "SUDO_GID"].map(|name| std::env::var(name).ok()?.parse().ok());
    for path in files.flatten().map(|file| file.path()).chain([folder(config)]) {
        lchown(&path, user, group).with_context(|| path.display().to_string())?;
    }
    Ok(fs::set_permissions(folder(config), fs::Permissions::from_mode(0o711))?)
}

/// Prints the final message for a cluster with a public name.
pub(super) fn print_public(config: &Config, keys: &KeyFile, owner: Owner, output: Output) -> Result<()> {
    let lacks_owner = matches!(owner, Owner::Missing);
    let link = if let Owner::Invited { link } = owner {
        Some(link)
    } else {
        None
    };
    let public = config.acme.names.all().first().map(|name| format!("https://{name}"));
    let public = public
        .filter(|_| config.bootstrap.expect.get() > 1)
        .and_then(|url| ApiUrl::parse(&url).ok());
    let (folder, url) = (folder(config), public.unwrap_or_else(|| config.api_url()));
    let present = |name| Some(folder.join(name)).filter(|file| file.exists());
    let (root_key, recovery_key) = (present(vendor_root::PRIVATE), present(RECOVERY_KEY_FILE));
    let (cluster, backups) = (keys.identity.cluster.to_string(), config.backup.destination.to_string());
    let answer = json!({
        "cluster": cluster, "api_url": url.as_str(), "backups": backups, "root_key_file": root_key,
        "recovery_key_file": recovery_key, "owner_link": link,
    });
    let user = std::env::var("SUDO_USER").unwrap_or_else(|_| "root".to_owned());
    // With several nodes, the public name may resolve to another node, so this node's peer host is used.
    let peer = config.peer_address();
    let host = if config.bootstrap.expect.get() == 1 {
        url.host()
    } else {
        peer.host()
    };
    let (login, folder) = (format!("{user}@{host}"), folder.display());
    let mut steps = Vec::from_iter(root_key.or(recovery_key).map(|_| {
        format!(
            "Move the private keys off this machine, and keep them safe. They have no other copy. On your own computer:\n\n  \
             scp -r {login}:{folder} usher-keys && ssh {login} 'rm {folder}/*'\n"
        )
    }));
    steps.extend(
        keys.chain
            .is_empty()
            .then(|| "Request a grant:\n\n  sudo usher grant request --out site.request\n".to_owned()),
    );
    steps.extend(
        link.map(|link| format!("Choose your password. The console's checklist has the next steps:\n\n  {link}\n")),
    );
    steps.extend(lacks_owner.then(|| format!("To sign in to the console:\n\n  {CREATE_OWNER}\n")));
    Ok(output.answer(&answer, |page| {
        let details = [("cluster", cluster), ("console", url.to_string()), ("backups", backups)];
        let details = page.details(&details.map(|(name, text)| (name, Cell::new(text))));
        [details, "The server is ready.\n".to_owned()]
            .into_iter()
            .chain(steps)
            .collect::<Vec<_>>()
            .join("\n")
    })?)
}

/// Writes the files that applications need, and prints their paths.
pub(super) fn print(config: &Config, keys: &KeyFile, key_file: Option<&Path>, output: Output) -> Result<()> {
    let root_file = vendor_root::write(Path::new(FOLDER), &keys.roots, None)?.public;
    let ca_file = Path::new(FOLDER).join(init::CA_FILE);
    publish(
        &ca_file,
        &usher_node::pem::certificate(&keys.identity.authority.certificate),
    )?;
    fs::set_permissions(FOLDER, fs::Permissions::from_mode(0o755))?;
    let (cluster, url) = (keys.identity.cluster.to_string(), config.api_url().to_string());
    let answer = json!({"cluster": cluster, "api_url": url, "root_file": root_file, "ca_file": ca_file, "root_key_file": key_file});
    let file = |path: Option<&Path>, what: &str| {
        Cell::new(path.map_or_default(|path| format!("{}  ({what})", path.display())))
    };
    let next = if keys.chain.is_empty() {
        "The cluster runs. Unless it has a grant, request one:\n\n  sudo usher grant request --out site.request\n\n"
    } else {
        "The cluster is ready. "
    };
    Ok(output.answer(&answer, |page| {
        page.details(&[
            ("cluster", Cell::new(cluster)),
            ("console", Cell::new(url)),
            (
                "root file",
                file(Some(&root_file), "public: ship it with your applications"),
            ),
            ("CA file", file(Some(&ca_file), "public: for callers of the API")),
            ("root key", file(key_file, "private: move it offline")),
        ]) + "\n"
            + next
            + &format!("To sign in to the console:\n\n  {CREATE_OWNER}\n")
    })?)
}
