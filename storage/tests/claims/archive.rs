//! An export contains one checkpoint with all its history, and an import accepts nothing else.

use std::sync::Arc;

use ledger::history::KeptFrom;
use storage::Error;
use storage::archive::{Export, Import, Imported};
use storage::checkpoint::StateFile;
use storage::disk::Disk;

use crate::business::Business;
use crate::chance::{Chance, simulate};
use crate::retention::{check, drop_all, kept, moment};
use crate::snapshots::Node;

async fn parts(mut export: Export) -> Vec<Vec<u8>> {
    let mut parts = Vec::new();
    while let Some(part) = export.next().await.unwrap() {
        parts.push(part);
    }
    assert_eq!(export.progress().0, export.progress().1);
    parts
}

async fn import(disk: Arc<dyn Disk>, parts: &[Vec<u8>]) -> Result<Imported, Error> {
    let mut import = Import::begin(disk).await?;
    for part in parts {
        import.write(part.clone()).await?;
    }
    import.finish().await
}

#[test]
fn an_import_has_the_ledger_and_history_from_the_start_of_the_export() {
    simulate(async {
        let (chance, node) = (Chance::new(1), Node::fresh(1).await);
        let mut business = Business::found(&chance);
        business.work_and_save(200, &node.state).await;
        let from = KeptFrom {
            sessions: moment(&business.history, 50),
            usage: moment(&business.history, 30),
        };
        drop_all(&mut business, &node.state, from).await;
        let (digest, history) = (business.ledger.digest(), kept(&business.history, from));
        let export = node.state.export().await.unwrap();
        business.work_and_save(20, &node.state).await;
        let parts = parts(export).await;

        let disk: Arc<dyn Disk> = Arc::new(chance.disk());
        let imported = import(Arc::clone(&disk), &parts).await.unwrap();
        assert_eq!((imported.ledger.digest(), imported.audit_missing), (digest, 0));
        assert!(matches!(
            import(Arc::clone(&disk), &parts).await,
            Err(Error::Refused { .. })
        ));
        check(&StateFile::open(disk).await.unwrap(), &history, 0..u64::MAX, usize::MAX).await;
    });
}

#[test]
fn damaged_parts_and_the_audit_records_of_another_ledger_are_refused() {
    simulate(async {
        let exported = async |seed, entries| {
            let node = Node::fresh(seed).await;
            Business::found(&Chance::new(seed))
                .work_and_save(entries, &node.state)
                .await;
            parts(node.state.export().await.unwrap()).await
        };
        let (ours, theirs) = (exported(1, 20).await, exported(2, 60).await);
        let is_refused = async |parts: &[Vec<u8>]| import(Arc::new(Chance::new(3).disk()), parts).await.is_err();
        assert!(!is_refused(&ours).await);
        assert!(is_refused(&[&ours[..ours.len() - 1], &theirs[theirs.len() - 1..]].concat()).await);
        for nth in 0..ours.len() {
            let mut damaged = ours.clone();
            *damaged[nth].last_mut().unwrap() ^= 1;
            assert!(is_refused(&damaged).await, "part {nth}");
        }
    });
}
