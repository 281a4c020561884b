package usher.client;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** The balance of a meter. */
public final class Balance {
  private final Json balance;

  Balance(Json balance) {
    this.balance = balance;
  }

  /** The meter's name. */
  public String name() {
    return balance.get("name").toString();
  }

  /** Whether the meter has no limit. {@link #allowance} and {@link #left} are then empty. */
  public boolean isUnlimited() {
    return balance.get("unlimited").isTrue();
  }

  /** The amount for each period. */
  public OptionalLong allowance() {
    return balance.get("allowance").integer();
  }

  /** What all computers have used in this period. */
  public long used() {
    return balance.get("used").integer().orElse(0);
  }

  /** What this process can still spend of the allowance and the top-ups, without overage. */
  public OptionalLong left() {
    return balance.get("left").integer();
  }

  /** What other processes and open reservations have set aside. It is not a part of what is left. */
  public long held() {
    return balance.get("held").integer().orElse(0);
  }

  /** The part of {@link #used} that is overage. */
  public long overage() {
    return balance.get("overage").integer().orElse(0);
  }

  /** How much more overage is allowed; empty if that has no limit. */
  public OptionalLong overageLeft() {
    return balance.get("overage_left").integer();
  }

  /** The end of the period, if it has one. */
  public Optional<Instant> resetsAt() {
    return balance.get("resets_at").time();
  }

  /** Whether a server has just answered. Otherwise this is the last stored balance. */
  public boolean isConfirmed() {
    return balance.get("confirmed").isTrue();
  }
}
