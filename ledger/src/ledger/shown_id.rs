//! The request id that responses and logs show.

use sha2::{Digest, Sha256};

use crate::command::Command;
use crate::id::{RequestId, Seq};
use crate::ledger::Ledger;

/// The byte offset of the command's sequence number in the id of a refused acquire.
const SEQ_FROM: usize = RequestId::BYTES - size_of::<u64>();

impl Command {
    /// Whether the command is an application's request for a seat.
    pub fn is_acquire(&self) -> bool {
        self.acquire().is_some()
    }
}

impl Ledger {
    /// The id to show for a refused acquire. It ends with the command's sequence number, so that support staff can find
    /// the refusal: the audit log contains no request ids.
    pub fn refusal_id(&self, id: RequestId, seq: Seq) -> RequestId {
        let mut bytes = *id.as_bytes();
        bytes[SEQ_FROM..].copy_from_slice(&(seq.get() ^ self.mask(id)).to_be_bytes());
        RequestId::from_bytes(bytes)
    }

    /// Extracts the command's sequence number from a [`Self::refusal_id`]. Any other id yields a number that no command
    /// has.
    pub fn refused_command(&self, id: RequestId) -> Seq {
        let end = u64::from_be_bytes(std::array::from_fn(|at| id.as_bytes()[SEQ_FROM + at]));
        Seq::new(end ^ self.mask(id))
    }

    /// A value that is combined with the sequence number by XOR. It depends on the cluster's id, so that an id from
    /// another cluster matches no command here.
    fn mask(&self, id: RequestId) -> u64 {
        let cluster = self.cluster_id().map_or_default(|cluster| *cluster.as_bytes());
        let hash = Sha256::new()
            .chain_update(cluster)
            .chain_update(&id.as_bytes()[..SEQ_FROM])
            .finalize();
        u64::from_be_bytes(std::array::from_fn(|at| hash[at]))
    }
}
