//! Finds the console's built files and generates the Rust code that embeds them. The first match counts:
//!
//! 1. `USHER_UI_DIST=DIR`: the files in that directory;
//! 2. `dist/ui`, the output of `make web`, if it was built from the current sources;
//! 3. in a debug build: an older `dist/ui`, or else a page that explains how to build the console;
//! 4. in `cargo install --git` without Node.js: the same page, so that the server can be installed with Rust alone;
//! 5. in a release build: npm builds a copy of the sources in `OUT_DIR`. Without Node.js the build fails with instructions.
//!    `USHER_UI=none` builds a release without a console.
//!
//! The build never writes into the source tree.

use std::env;
use std::error::Error;
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use sha2::{Digest, Sha256};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// The sources of the console. Must match `scripts/finish.mjs`.
const SOURCES: [&str; 10] = [
    "index.html",
    "manual",
    "package.json",
    "package-lock.json",
    "postcss.config.mjs",
    "public",
    "scripts",
    "src",
    "tsconfig.json",
    "vite.config.ts",
];

/// The sources of `/docs`. Must match `manual/pages.mjs`. Debug builds ignore them, so that an edit compiles nothing.
const DOCS: [&str; 10] = [
    "../ARCHITECTURE.md",
    "../CHANGELOG.md",
    "../docs",
    "../sdk/bindings/README.md",
    "../sdk/c/README.md",
    "../sdk/dotnet/README.md",
    "../sdk/java/README.md",
    "../sdk/node/README.md",
    "../sdk/python/README.md",
    "../sdk/rust/README.md",
];

/// How many lines of npm's output are shown when it fails.
const LINES_SHOWN: usize = 40;

const WAYS_OUT: &str = "a release build needs the console, which is not built yet. Do one of these:
  - install Node.js 26 or later, with npm, and build again;
  - run `make web-docs` in this source tree, here or on another machine, and copy web-ui/dist;
  - set USHER_UI_DIST to a directory with the built console;
  - set USHER_UI=none to build the server without the console.";

fn main() -> std::process::ExitCode {
    match run() {
        Ok(()) => std::process::ExitCode::SUCCESS,
        Err(error) => {
            for line in error.to_string().lines() {
                println!("cargo::error={line}");
            }
            std::process::ExitCode::FAILURE
        }
    }
}

fn run() -> Result<()> {
    let here = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").ok_or("CARGO_MANIFEST_DIR is not set")?);
    let out = PathBuf::from(env::var_os("OUT_DIR").ok_or("OUT_DIR is not set")?);
    println!("cargo::rerun-if-env-changed=USHER_UI");
    println!("cargo::rerun-if-env-changed=USHER_UI_DIST");
    let docs = DOCS.into_iter().filter(|_| !is_debug());
    for source in SOURCES.into_iter().chain(["crate", "dist"]).chain(docs) {
        println!("cargo::rerun-if-changed={}", here.join(source).display());
    }
    let (dist, built) = find(&here, &out)?;
    embed(&dist, built, &out)
}

fn is_debug() -> bool {
    env::var("PROFILE").is_ok_and(|profile| profile == "debug")
}

/// The directory to embed, and whether it is the console.
fn find(here: &Path, out: &Path) -> Result<(PathBuf, bool)> {
    let placeholder = here.join("crate/placeholder");
    if let Some(dist) = env::var_os("USHER_UI_DIST").filter(|dist| !dist.is_empty()) {
        println!("cargo::rerun-if-changed={}", Path::new(&dist).display());
        return Ok((dist.into(), true));
    }
    if env::var_os("USHER_UI").is_some_and(|choice| choice == "none") {
        return Ok((placeholder, false));
    }
    let dist = here.join("dist/ui");
    let exists = dist.join("index.html").is_file();
    let is_made_from = |file: &str, sources: &[&str]| {
        fs::read_to_string(here.join(file)).is_ok_and(|made| made.trim() == stamp(here, sources).unwrap_or_default())
    };
    if exists && is_made_from("dist/stamp", &SOURCES) && (is_debug() || is_made_from("dist/docs-stamp", &DOCS)) {
        return Ok((dist, true));
    }
    if is_debug() {
        if exists {
            println!("cargo::warning=the console in web-ui/dist is older than its sources: run `make web`");
            return Ok((dist, true));
        }
        return Ok((placeholder, false));
    }
    if node_is_new_enough() && Command::new("npm").arg("--version").output().is_ok() {
        return Ok((make(here, out)?, true));
    }
    // Cargo creates this file in the repositories that it has cloned.
    if here.with_file_name(".cargo-ok").exists() {
        return Ok((placeholder, false));
    }
    Err(WAYS_OUT.into())
}

/// A hash of all sources: path, length and content of each file, sorted by path.
fn stamp(here: &Path, sources: &[&str]) -> Result<String> {
    let mut files = Vec::new();
    for source in sources {
        walk(&here.join(source), &mut files)?;
    }
    let mut files: Vec<(String, PathBuf)> = files
        .into_iter()
        .map(|file| Ok((relative(here, &file)?, file)))
        .collect::<Result<_>>()?;
    files.sort();
    let mut hash = Sha256::new();
    for (name, file) in files {
        let bytes = fs::read(file)?;
        hash.update(format!("{name}\0{}\0", bytes.len()));
        hash.update(bytes);
    }
    Ok(hex(&hash.finalize()))
}

/// Builds the console from a copy of its sources.
fn make(here: &Path, out: &Path) -> Result<PathBuf> {
    let repository = out.join("sources");
    if repository.exists() {
        fs::remove_dir_all(&repository)?;
    }
    let copy = repository.join("web-ui");
    let mut files = Vec::new();
    for source in SOURCES.into_iter().chain(DOCS) {
        walk(&here.join(source), &mut files)?;
    }
    for file in files {
        let target = copy.join(relative(here, &file)?);
        fs::create_dir_all(target.parent().ok_or("a source has no parent folder")?)?;
        fs::copy(&file, &target)?;
    }
    npm(&copy, out, &["ci", "--ignore-scripts", "--no-audit", "--no-fund"])?;
    npm(&copy, out, &["run", "build"])?;
    Ok(copy.join("dist/ui"))
}

fn node_is_new_enough() -> bool {
    let Ok(output) = Command::new("node").arg("--version").output() else {
        return false;
    };
    let version = String::from_utf8_lossy(&output.stdout);
    let major = version.trim_start_matches('v').split('.').next().unwrap_or_default();
    output.status.success() && major.parse().is_ok_and(|major: u32| major >= 26)
}

/// Runs npm. Cargo hides a build script's output, so npm writes to a log file, whose last lines go into the error.
fn npm(copy: &Path, out: &Path, arguments: &[&str]) -> Result<()> {
    let path = out.join("npm.log");
    let log = fs::File::create(&path)?;
    let status = Command::new("npm")
        .args(arguments)
        .current_dir(copy)
        .stdin(Stdio::null())
        .stdout(log.try_clone()?)
        .stderr(log)
        .status()
        .map_err(|error| format!("npm could not be started: {error}\n{WAYS_OUT}"))?;
    if status.success() {
        return Ok(());
    }
    let said = fs::read_to_string(&path)?;
    let lines: Vec<&str> = said.lines().collect();
    let end = lines[lines.len().saturating_sub(LINES_SHOWN)..].join("\n");
    let what = arguments.join(" ");
    Err(format!(
        "`npm {what}` failed. The full output is in {}. Its last lines:\n{end}",
        path.display()
    )
    .into())
}

/// Generates the Rust code that embeds the files of `dist`.
fn embed(dist: &Path, built: bool, out: &Path) -> Result<()> {
    let mut files = Vec::new();
    walk(dist, &mut files)?;
    let mut names = files
        .iter()
        .map(|file| relative(dist, file))
        .collect::<Result<Vec<_>>>()?;
    names.sort();
    if !names.iter().any(|name| name == "index.html") {
        return Err(format!("there is no index.html in {}\n{WAYS_OUT}", dist.display()).into());
    }
    let copy = out.join("embedded");
    if copy.exists() {
        fs::remove_dir_all(&copy)?;
    }
    let mut code = format!(
        "/// Whether this is the console, and not the placeholder page.\n\
         pub const BUILT: bool = {built};\n\
         /// All files, sorted by path.\n\
         pub static ASSETS: &[Asset] = &[\n"
    );
    for name in &names {
        let target = copy.join(name);
        fs::create_dir_all(target.parent().ok_or("a file has no parent folder")?)?;
        fs::copy(dist.join(name), &target)?;
        if matches!(ending(name), "br" | "gz") {
            continue;
        }
        let sha256 = hex(&Sha256::digest(fs::read(&target)?));
        let packed = |ending: &str| {
            let name = format!("{name}.{ending}");
            if names.contains(&name) {
                format!("Some({})", bytes(&name))
            } else {
                "None".to_owned()
            }
        };
        writeln!(
            code,
            "Asset {{ path: {name:?}, content_type: {:?}, sha256: {sha256:?}, hashed_name: {}, plain: {}, brotli: {}, gzip: {} }},",
            content_type(name)?,
            name.starts_with("assets/"),
            bytes(name),
            packed("br"),
            packed("gz"),
        )?;
    }
    code.push_str("];\n");
    fs::write(out.join("embedded.rs"), code + &docs(&names)?)?;
    Ok(())
}

/// The Rust code for the files of the manual.
fn docs(names: &[String]) -> Result<String> {
    let mut code = "/// The manual.\npub static DOCS: &[DocsFile] = &[\n".to_owned();
    for path in names {
        if let Some(name) = path.strip_prefix("docs/").and_then(|name| name.strip_suffix(".gz")) {
            let (kind, gzip) = (content_type(name)?, bytes(path));
            writeln!(
                code,
                "DocsFile {{ name: {name:?}, content_type: {kind:?}, gzip: {gzip} }},"
            )?;
        }
    }
    Ok(code + "];\n")
}

/// The expression for the content of an embedded file.
fn bytes(name: &str) -> String {
    format!(
        "include_bytes!(concat!(env!(\"OUT_DIR\"), {:?}))",
        format!("/embedded/{name}")
    )
}

fn ending(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or_default()
}

/// The media type of a file. Unknown types are an error.
fn content_type(name: &str) -> Result<&'static str> {
    Ok(match ending(name) {
        "html" => "text/html; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "webp" => "image/webp",
        "json" => "application/json",
        "woff2" => "font/woff2",
        "txt" => "text/plain; charset=utf-8",
        _ => return Err(format!("{name} has a file type that the console does not serve").into()),
    })
}

/// Collects all files at or below `path`.
fn walk(path: &Path, files: &mut Vec<PathBuf>) -> Result<()> {
    if path.is_file() {
        files.push(path.to_owned());
    } else {
        let entries = fs::read_dir(path).map_err(|error| format!("{}: {error}", path.display()))?;
        for entry in entries {
            walk(&entry?.path(), files)?;
        }
    }
    Ok(())
}

/// A file's path relative to `base`, with slashes.
fn relative(base: &Path, file: &Path) -> Result<String> {
    let parts: Vec<_> = file
        .strip_prefix(base)?
        .iter()
        .map(|part| part.to_string_lossy())
        .collect();
    Ok(parts.join("/"))
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}
