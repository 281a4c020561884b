//! A connection between nodes that share only the configured secret.
//!
//! Both ends accept any certificate, and then prove that they know the secret. The proof is bound to the TLS session. A
//! man in the middle has two sessions, so a proof that it relays is invalid. Nothing else is read or sent before the
//! proofs.

use std::io;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::timeout;

use super::message::{Answer, Question};
use crate::discovery::{Discovery, SharedSecret};
use crate::frame;
use crate::platform::{BoxStream, Net};
use crate::tls::{Unproven, UnprovenTls};

/// The timeout for one question and its answer.
pub(crate) const ANSWER_WITHIN: Duration = Duration::from_secs(4);

const PROOF_BYTES_MAX: usize = 64;
const MESSAGE_BYTES_MAX: usize = 16 << 10;

/// Each end includes its role in its proof, so that an attacker cannot reflect a proof back to its sender.
const ASKER: &[u8] = b"asker";
const ANSWERER: &[u8] = b"answerer";

/// Each peer's address, with its answer or the error.
pub(super) type Answers = Vec<(String, Result<Answer, String>)>;

fn other_secret() -> io::Error {
    io::Error::new(
        io::ErrorKind::PermissionDenied,
        "has another bootstrap secret, or none. A node reads bootstrap.secret_file only when it starts, so restart the \
         node on which you correct it",
    )
}

/// Asks the other peers at the same time.
pub(super) async fn ask_all(net: &dyn Net, tls: &UnprovenTls, discovery: &Discovery, question: &Question) -> Answers {
    join_all(discovery.others().map(|address| async move {
        let asked = timeout(ANSWER_WITHIN, async {
            let secret = discovery.secret.as_ref().ok_or_else(other_secret)?;
            ask(tls.connect(net.connect(address).await?).await?, secret, question).await
        });
        let answer = match asked.await {
            Ok(Ok(answer)) => Ok(answer),
            Ok(Err(error)) if error.kind() == io::ErrorKind::PermissionDenied => Err(error.to_string()),
            Ok(Err(error)) => Err(format!("does not answer ({error})")),
            Err(_) => Err("does not answer (timed out)".to_owned()),
        };
        (address.clone(), answer)
    }))
    .await
}

async fn ask(
    Unproven { mut stream, session }: Unproven,
    secret: &SharedSecret,
    question: &Question,
) -> io::Result<Answer> {
    frame::write(&mut stream, &secret.prove(&[ASKER, &session].concat())).await?;
    let proof: Option<[u8; 32]> = frame::read(&mut stream, PROOF_BYTES_MAX).await?;
    if !proof.is_some_and(|proof| secret.accepts(&[ANSWERER, &session].concat(), &proof)) {
        return Err(other_secret());
    }
    frame::write(&mut stream, question).await?;
    frame::read(&mut stream, MESSAGE_BYTES_MAX).await
}

/// A question from a node that has proved the secret.
pub(crate) struct Asked {
    pub(super) question: Question,
    stream: BoxStream,
}

impl Asked {
    /// Exchanges the proofs on an accepted connection, and reads the question.
    pub(crate) async fn read(
        Unproven { mut stream, session }: Unproven,
        secret: Option<&SharedSecret>,
    ) -> io::Result<Self> {
        let theirs: [u8; 32] = frame::read(&mut stream, PROOF_BYTES_MAX).await?;
        let ours = secret
            .filter(|secret| secret.accepts(&[ASKER, &session].concat(), &theirs))
            .map(|secret| secret.prove(&[ANSWERER, &session].concat()));
        frame::write(&mut stream, &ours).await?;
        ours.ok_or_else(other_secret)?;
        let question = frame::read(&mut stream, MESSAGE_BYTES_MAX).await?;
        Ok(Self { question, stream })
    }

    pub(super) async fn answer(mut self, answer: &Answer) -> io::Result<()> {
        frame::write(&mut self.stream, answer).await
    }
}

#[cfg(test)]
mod tests {
    use ledger::id::ClusterId;

    use super::*;

    fn secret(letter: &str) -> SharedSecret {
        SharedSecret::new(&letter.repeat(SharedSecret::CHARS_MIN)).unwrap()
    }

    /// The two ends of one TLS session.
    async fn session() -> (Unproven, Unproven) {
        let (near, far) = tokio::io::duplex(1 << 16);
        let (one, other) = (UnprovenTls::new().unwrap(), UnprovenTls::new().unwrap());
        tokio::try_join!(one.connect(Box::new(near)), other.accept(Box::new(far))).unwrap()
    }

    /// Whether each end accepted the other.
    async fn accepted((near, far): (Unproven, Unproven), theirs: Option<SharedSecret>) -> (bool, bool) {
        let answer = Answer::Member {
            cluster: ClusterId::from_bytes([1; 16]),
            is_forming: false,
            is_provisional: false,
            remark: String::new(),
        };
        let answering = async { Asked::read(far, theirs.as_ref()).await?.answer(&answer).await };
        let ours = secret("a");
        let (asked, answered) = tokio::join!(ask(near, &ours, &Question::Look), answering);
        (asked.is_ok(), answered.is_ok())
    }

    #[tokio::test]
    async fn only_the_same_secret_is_accepted() {
        assert_eq!(accepted(session().await, Some(secret("a"))).await, (true, true));
        assert_eq!(accepted(session().await, Some(secret("b"))).await, (false, false));
        assert_eq!(accepted(session().await, None).await, (false, false));
    }

    #[tokio::test]
    async fn a_proof_cannot_be_relayed() {
        let ((near, mut from), (mut to, far)) = (session().await, session().await);
        tokio::spawn(async move { tokio::io::copy_bidirectional(&mut from.stream, &mut to.stream).await });
        assert_eq!(accepted((near, far), Some(secret("a"))).await, (false, false));
    }

    #[tokio::test]
    async fn a_proof_cannot_be_reflected_to_its_sender() {
        let (near, mut far) = session().await;
        tokio::spawn(async move {
            let proof: [u8; 32] = frame::read(&mut far.stream, PROOF_BYTES_MAX).await?;
            frame::write(&mut far.stream, &Some(proof)).await
        });
        let refused = ask(near, &secret("a"), &Question::Look).await.unwrap_err();
        assert_eq!(refused.kind(), io::ErrorKind::PermissionDenied);
    }
}
