package usher.client;

import java.util.Locale;

/** The state of a seat. */
public enum State {
  /** The seat was released. */
  IDLE,
  /** The server answers, or the seat is borrowed or activated. */
  ACTIVE,
  /** No server answered the last call. The token is still valid. */
  DEGRADED,
  /** The offline grace is running. */
  GRACE,
  /** The seat is lost. */
  LOST,
  /** The seat was released while idle. Only for programs that call {@link Seat#working}. */
  PAUSED;

  static State of(Json name) {
    return valueOf(name.text().orElse("idle").toUpperCase(Locale.ROOT));
  }

  /** Whether the licensed work may continue. */
  public boolean isEntitled() {
    return this != IDLE && this != LOST;
  }
}
