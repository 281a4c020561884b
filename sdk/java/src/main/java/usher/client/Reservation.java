package usher.client;

/**
 * An amount of a meter that is set aside. Call {@link #used} with the real cost; otherwise closing gives the amount
 * back. It counts as used after a refused cost, or if it is still open when its seat is released.
 */
public final class Reservation implements AutoCloseable {
  private final Object handle;

  Reservation(Json reserved) {
    handle = reserved.get("handle").value();
  }

  /**
   * Counts the real cost, and ends the reservation. It never fails for lack of credit or of a network.
   *
   * @throws UsherException if the cost is out of range, or the reservation has ended
   */
  public void used(long cost) throws UsherException {
    Bridge.call("used", "handle", handle, "cost", cost);
  }

  /**
   * States the running total of a stream, and keeps the reservation open.
   *
   * @throws UsherException if the total is below an earlier one, or the reservation has ended
   */
  public void soFar(long total) throws UsherException {
    Bridge.call("so_far", "handle", handle, "total", total);
  }

  /** Counts the last running total and gives the rest back, unless the reservation has ended. */
  @Override
  public void close() {
    Bridge.callUnchecked("free", "handle", handle);
  }
}
