package usher.client;

/** Work that needs the seat, from {@link Seat#working} until it is closed. */
public final class Working implements AutoCloseable {
  private final Object handle;

  Working(Json opened) {
    handle = opened.get("handle").value();
  }

  /** Ends the work. A second call does nothing. */
  @Override
  public void close() {
    Bridge.callUnchecked("free", "handle", handle);
  }
}
