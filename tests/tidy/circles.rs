//! No more than two files may import each other in a circle, in Rust, Python, TypeScript, Java and C#.
//!
//! Imports of types and imports inside functions count too. Java and C# need no import within a package, so there a file
//! imports each file whose types it names.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

use crate::imports::{self, server_sources};
use crate::{none, root, sources};

/// The largest number of files that may import each other in a circle.
const CIRCLE_MAX: usize = 2;

const REMEDY: &str = "these files import each other in a circle: move the shared definitions to a separate file";

/// The text of each file, by its path.
type Files = BTreeMap<PathBuf, String>;
/// Returns the paths that a file may import. Those that are not among the files are ignored.
type Reader = fn(&Path, &Files) -> Vec<PathBuf>;
type Imports<'a> = BTreeMap<&'a Path, BTreeSet<&'a Path>>;

fn is_in_name(char: char) -> bool {
    char.is_alphanumeric() || char == '_'
}

fn names(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char| !is_in_name(char)).filter(|name| !name.is_empty())
}

/// Returns the rest of the text after each occurrence of `start`.
fn after<'a>(text: &'a str, start: &'a str) -> impl Iterator<Item = &'a str> {
    text.match_indices(start).map(move |(at, _)| &text[at + start.len()..])
}

/// The lines that are not comments, in a language with the comments of C.
fn code(text: &str) -> String {
    let is_comment = |line: &str| ["//", "/*", "* ", "*/"].iter().any(|start| line.starts_with(start));
    let lines = text.lines().filter(|line| !is_comment(line.trim_start()));
    lines.collect::<Vec<_>>().join("\n")
}

/// Returns the files that a Python file imports. Reads only relative imports, the only kind within the SDK's package.
fn python(file: &Path, files: &Files) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for rest in after(&files[file], "from .") {
        let line = rest.lines().next().unwrap_or_default();
        let Some((module, items)) = line.split_once(" import ") else {
            continue;
        };
        let below = module.trim_start_matches('.');
        let package = file.ancestors().nth(1 + module.len() - below.len()).unwrap();
        let module = package.join(below.replace('.', "/"));
        if !below.is_empty() {
            found.push(module.with_extension("py"));
        }
        for item in items.split(',').filter_map(|item| names(item).next()) {
            let submodule = module.join(item).with_extension("py");
            let is_file = files.contains_key(&submodule);
            found.push(if is_file { submodule } else { module.join("__init__.py") });
        }
    }
    found
}

fn typescript(file: &Path, files: &Files) -> Vec<PathBuf> {
    let text = code(&files[file]);
    let starts = ["from '", "import '", "import('"];
    let targets = starts.into_iter().flat_map(|start| after(&text, start));
    let mut found = Vec::new();
    for target in targets.filter_map(|rest| rest.split('\'').next()) {
        if !target.starts_with('.') {
            continue;
        }
        let mut path = file.parent().unwrap().to_owned();
        for part in Path::new(target).components() {
            match part {
                Component::ParentDir => drop(path.pop()),
                Component::Normal(name) => path.push(name),
                _ => {}
            }
        }
        let endings = ["", ".ts", ".tsx", ".d.ts", "/index.ts", "/index.tsx"];
        found.extend(endings.map(|ending| PathBuf::from(format!("{}{ending}", path.display()))));
    }
    found
}

/// Returns the top-level types that a Java or C# file declares.
fn declared(text: &str) -> impl Iterator<Item = &str> {
    let is_kind = |word: &&str| ["class", "interface", "enum", "record", "struct"].contains(word);
    let outermost = text.lines().filter(|line| line.starts_with(char::is_alphabetic));
    outermost.filter_map(move |line| {
        names(line)
            .skip_while(|word| !is_kind(word))
            .find(|word| !is_kind(word))
    })
}

fn java_or_c_sharp(file: &Path, files: &Files) -> Vec<PathBuf> {
    let text = code(&files[file]);
    let outside_quotes = text.lines().flat_map(|line| line.split('"').step_by(2));
    let used: BTreeSet<&str> = outside_quotes.flat_map(names).collect();
    let named = files
        .iter()
        .filter(|(_, text)| declared(text).any(|name| used.contains(name)));
    named.map(|(path, _)| path.clone()).collect()
}

fn read_imports(files: &Files, read: Reader) -> Imports<'_> {
    let of = |file: &Path| {
        let others = read(file, files).into_iter().filter(|path| path != file);
        let known = others.filter_map(|path| files.get_key_value(&path));
        known.map(|(path, _)| path.as_path()).collect()
    };
    files.keys().map(|file| (file.as_path(), of(file))).collect()
}

fn reached<'a>(imports: &Imports<'a>, from: &Path) -> BTreeSet<&'a Path> {
    let mut reached = BTreeSet::new();
    let mut next: Vec<&Path> = imports[from].iter().copied().collect();
    while let Some(file) = next.pop() {
        if reached.insert(file) {
            next.extend(&imports[file]);
        }
    }
    reached
}

/// Describes the imports within each import cycle that has too many files.
fn large_circles(imports: &Imports<'_>) -> Vec<String> {
    let reach: Imports<'_> = imports.keys().map(|file| (*file, reached(imports, file))).collect();
    let circles: BTreeSet<BTreeSet<&Path>> = reach
        .iter()
        .map(|(from, to)| to.iter().copied().filter(|to| reach[to].contains(from)).collect())
        .collect();
    let mut found = Vec::new();
    for circle in circles.iter().filter(|circle| circle.len() > CIRCLE_MAX) {
        found.push(format!("{} files:", circle.len()));
        for from in circle {
            let inside = imports[from].intersection(circle);
            found.extend(inside.map(|to| format!("  {} imports {}", from.display(), to.display())));
        }
    }
    found
}

fn check(folders: &[&str], endings: &[&str], read: Reader) {
    let (mut found, mut count) = (Vec::new(), 0);
    for folder in folders {
        let with_text = |path: PathBuf| {
            let text = std::fs::read_to_string(&path).unwrap();
            (path.strip_prefix(root()).unwrap().to_owned(), text)
        };
        let files: Files = sources(&root().join(folder), endings)
            .into_iter()
            .map(with_text)
            .collect();
        let imports = read_imports(&files, read);
        count += imports.values().flatten().count();
        found.extend(large_circles(&imports));
    }
    assert!(count > 10, "the imports are found");
    none(&found, REMEDY);
}

#[test]
fn python_sdk_has_no_import_cycle_of_more_than_two_files() {
    check(&["sdk/python/src"], &[".py"], python);
}

#[test]
fn console_has_no_import_cycle_of_more_than_two_files() {
    check(&["web-ui/src"], &[".ts", ".tsx"], typescript);
}

#[test]
fn node_sdk_has_no_import_cycle_of_more_than_two_files() {
    check(&["sdk/node/src"], &[".ts"], typescript);
}

#[test]
fn java_sdk_has_no_import_cycle_of_more_than_two_files() {
    check(&["sdk/java/src/main"], &[".java"], java_or_c_sharp);
}

#[test]
fn dotnet_sdk_has_no_import_cycle_of_more_than_two_files() {
    check(&["sdk/dotnet/src"], &[".cs"], java_or_c_sharp);
}

#[test]
fn rust_crates_have_no_import_cycle_of_more_than_two_files() {
    let others = "src ledger/src trust/src storage/src raft/src libs/backup/src libs/pasted/src libs/spreadsheet/src \
                  sdk/rust/src sdk/run/src sdk/c/src bench/load/src chaos-tests/src chaos-tests/fuzz/targets/src web-ui/crate";
    let mut found = Vec::new();
    for directory in others.split(' ').map(str::to_owned).chain(server_sources()) {
        let of_crate = imports::Imports::of_crate(&root(), &directory);
        let as_paths = of_crate
            .0
            .iter()
            .map(|(from, to)| (Path::new(from), to.iter().map(Path::new).collect()));
        found.extend(large_circles(&as_paths.collect()));
    }
    none(&found, REMEDY);
}

#[test]
fn import_cycle_of_three_files_is_detected_in_each_language_and_one_of_two_is_allowed() {
    let languages: [(Reader, &str, &str); 6] = [
        (python, "py", "from .NEXT import (\n    x,\n)"),
        (python, "py", "def f():\n    from . import NEXT as module"),
        (typescript, "ts", "import type { X } from '../src/NEXT';"),
        (typescript, "tsx", "const page = () => import('./NEXT');"),
        (java_or_c_sharp, "java", "final class THIS {\n  NEXT field;\n}"),
        (java_or_c_sharp, "cs", "internal record struct THIS(NEXT Field);"),
    ];
    for (read, ending, text) in languages {
        let circle = |length: usize| {
            let file = |at: usize| {
                let text = text.replace("THIS", &format!("f{at}"));
                let text = text.replace("NEXT", &format!("f{}", (at + 1) % length));
                (PathBuf::from(format!("src/f{at}.{ending}")), text)
            };
            large_circles(&read_imports(&(0..length).map(file).collect(), read))
        };
        assert_eq!((circle(2).len(), circle(3).len()), (0, 4), "{text}");
    }
}
