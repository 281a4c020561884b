package usher.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A borrowed seat, or the permit of a machine that was activated without a network. */
public final class Loan {
  private final Json loan;

  Loan(Json loan) {
    this.loan = loan;
  }

  /** The session's name, or the activation's id. */
  public String session() {
    return loan.get("session").toString();
  }

  /** The product's code. */
  public String product() {
    return loan.get("product").toString();
  }

  /** The plan's code. */
  public String plan() {
    return loan.get("plan").toString();
  }

  /** When the loan or permit ends. An endless permit has no end. */
  public Optional<Instant> until() {
    return loan.get("until").time();
  }

  /** After {@link Seat#borrow}: the meters that will fail during the loan. */
  public List<String> unavailableMeters() {
    return loan.get("unavailable_meters").items(Json::toString);
  }
}
