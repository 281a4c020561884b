//! The id under which answers and logs show a request.

use sha2::{Digest, Sha256};

use crate::command::Command;
use crate::id::{RequestId, Seq};
use crate::ledger::Ledger;

/// Where the number of the command begins in the id of a refused acquire.
const SEQ_FROM: usize = RequestId::BYTES - size_of::<u64>();

impl Command {
    /// Whether an application asks for a seat with it.
    pub fn is_acquire(&self) -> bool {
        self.acquire().is_some()
    }
}

impl Ledger {
    /// The id of a refused acquire ends with the number of its command, by which support finds the refusal: the audit log has
    /// no request ids.
    pub fn refusal_id(&self, id: RequestId, seq: Seq) -> RequestId {
        let mut bytes = *id.as_bytes();
        bytes[SEQ_FROM..].copy_from_slice(&(seq.get() ^ self.mask(id)).to_be_bytes());
        RequestId::from_bytes(bytes)
    }

    /// The command that such an id names. For any other id, no command has this number.
    pub fn refused_command(&self, id: RequestId) -> Seq {
        let end = u64::from_be_bytes(std::array::from_fn(|at| id.as_bytes()[SEQ_FROM + at]));
        Seq::new(end ^ self.mask(id))
    }

    /// It hides the number, so that an id of another cluster names no command here.
    fn mask(&self, id: RequestId) -> u64 {
        let cluster = self.cluster_id().map(|cluster| *cluster.as_bytes()).unwrap_or_default();
        let hash = Sha256::new()
            .chain_update(cluster)
            .chain_update(&id.as_bytes()[..SEQ_FROM])
            .finalize();
        u64::from_be_bytes(std::array::from_fn(|at| hash[at]))
    }
}
