//! Checks the audit tree's frontier against the definition in RFC 6962 and against published roots.

use ledger::consistency::{is_consistent, proof_ranges};
use ledger::merkle::{Frontier, TreeHash};

/// The root as RFC 6962, section 2.1, defines it: split the leaves at the largest power of two below their number.
fn naive_root(leaves: &[Vec<u8>]) -> TreeHash {
    match leaves {
        [] => TreeHash::empty(),
        [leaf] => TreeHash::leaf(leaf),
        _ => {
            let (left, right) = leaves.split_at(leaves.len().next_power_of_two() / 2);
            TreeHash::node(naive_root(left), naive_root(right))
        }
    }
}

#[test]
fn the_frontier_has_the_root_of_the_whole_tree() {
    let mut frontier = Frontier::default();
    let mut leaves = Vec::new();
    for size in 0..=200_u64 {
        assert_eq!(frontier.size(), size);
        assert!(frontier.is_sound());
        assert_eq!(frontier.root(), naive_root(&leaves), "at size {size}");
        let leaf = size.to_le_bytes()[..usize::try_from(size % 9).unwrap()].to_vec();
        frontier.append(&leaf);
        leaves.push(leaf);
    }
}

#[test]
fn the_roots_are_those_that_certificate_transparency_publishes() {
    let leaves = [
        "",
        "00",
        "10",
        "2021",
        "3031",
        "40414243",
        "5051525354555657",
        "606162636465666768696a6b6c6d6e6f",
    ];
    let roots = [
        "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
        "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
        "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125",
        "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77",
        "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
        "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
        "76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef",
        "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c",
        "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328",
    ];
    let mut frontier = Frontier::default();
    assert_eq!(frontier.root().to_string(), roots[0]);
    for (leaf, root) in leaves.iter().zip(&roots[1..]) {
        let bytes: Vec<u8> = (0..leaf.len())
            .step_by(2)
            .map(|place| u8::from_str_radix(&leaf[place..place + 2], 16).unwrap())
            .collect();
        frontier.append(&bytes);
        assert_eq!(&frontier.root().to_string(), root);
    }
}

#[test]
fn a_leaf_cannot_be_passed_off_as_a_node() {
    let (left, right) = (TreeHash::leaf(b"left"), TreeHash::leaf(b"right"));
    let both = [left.as_bytes().as_slice(), right.as_bytes()].concat();
    assert_ne!(TreeHash::leaf(&both), TreeHash::node(left, right));
}

#[test]
fn consistency_proofs_have_the_nodes_of_the_examples_in_rfc_6962() {
    assert_eq!(proof_ranges(3, 7), [2..3, 3..4, 0..2, 4..7]);
    assert!(proof_ranges(4, 7).into_iter().eq(std::iter::once(4..7)));
    assert_eq!(proof_ranges(6, 7), [4..6, 6..7, 0..4]);
}

#[test]
fn a_consistency_proof_holds_only_with_all_of_its_hashes_and_both_roots() {
    let hash =
        |range: std::ops::Range<u64>| naive_root(&range.map(|leaf| leaf.to_be_bytes().into()).collect::<Vec<_>>());
    let other = TreeHash::leaf(b"other");
    for (old, new) in (1..=33).flat_map(|new| (1..=new).map(move |old| (old, new))) {
        let (before, after) = ((old, hash(0..old)), (new, hash(0..new)));
        let proof: Vec<_> = proof_ranges(old, new).into_iter().map(hash).collect();
        assert!(is_consistent(before, after, &proof), "from {old} to {new}");
        assert!(!is_consistent((old, other), after, &proof) && !is_consistent(before, (new, other), &proof));
        assert!(!is_consistent(before, after, &[&proof[..], &[other]].concat()));
        assert_eq!(is_consistent(after, before, &[]), old == new);
        for place in 0..proof.len() {
            let mut changed = proof.clone();
            changed[place] = other;
            assert!(!is_consistent(before, after, &changed) && !is_consistent(before, after, &proof[..place]));
        }
    }
}
