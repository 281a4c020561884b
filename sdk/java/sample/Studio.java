import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Map;
import java.util.Scanner;
import usher.client.ErrorAction;
import usher.client.Seat;
import usher.client.SeatBuilder;
import usher.client.UsherException;

/** Studio in a terminal: a trial, a key, choosing a computer, checking now, deactivating, and activating by file. */
final class Studio {
  private static final Scanner TERMINAL = new Scanner(System.in);
  private static final Map<ErrorAction, String> NEXT =
      Map.ofEntries(Map.entry(ErrorAction.ENTER_KEY, "Type a license key."),
          Map.entry(ErrorAction.CHOOSE_COMPUTER, "Type the id of the computer to replace."),
          Map.entry(ErrorAction.RENEW, "Buy or renew, then press Enter; or type a license key."),
          Map.entry(ErrorAction.SIGN_IN, "Type login."),
          Map.entry(ErrorAction.RETRY, "Press Enter to try again. If this computer has no network, type file."),
          Map.entry(ErrorAction.CONTACT_SUPPORT, "Type support for a report, or a license key."));

  private Studio() {}

  public static void main(String[] arguments) throws Exception {
    // Put what `usher product file` prints into your jar, under this name.
    String productFile = new String(Studio.class.getResourceAsStream("/studio.usher.json").readAllBytes(), UTF_8);
    SeatBuilder options = Seat.builder().productFile(productFile).released(LocalDate.of(2026, 12, 1)).keepKey(true);
    options.acquireTimeout(Duration.ofSeconds(5));
    Seat seat = null;
    String again = ""; // A step that has failed, which Enter repeats.
    for (String line = ""; !"quit".equals(line); line = ask("> ")) {
      String typed = line.isEmpty() ? again : line;
      again = "";
      try {
        boolean onlyChecks = "check".equals(typed) && seat != null && seat.state().isEntitled();
        options.replace(typed.startsWith("act_") ? typed : null);
        if (onlyChecks) {
          seat.refresh();
        } else if (seat != null && "deactivate".equals(typed)) {
          seat.deactivate();
        } else if ("support".equals(typed)) {
          System.out.println(options.doctor());
        } else if ("file".equals(typed)) {
          System.out.println("Enter this in the portal: " + options.borrowing().request());
          options.borrowing().importFile(Path.of(ask("The permit's file> ")));
        } else if ("login".equals(typed)) {
          try (var page = options.login()) {
            System.out.println("Open " + page.url() + " and compare the code " + page.code() + ".");
            page.await(Duration.ofMinutes(5));
          }
        } else if (!typed.matches("|check|deactivate|act_.*")) {
          options.licenseKey(typed);
        }
        if (!onlyChecks) {
          typed = typed.startsWith("act_") ? typed : "";
          Seat old = seat;
          seat = options.acquire();
          options.licenseKey(null);
          if (old != null) {
            old.close();
          }
        }
        var about = seat.license().orElseThrow();
        if (seat.isTrial()) {
          System.out.printf("Trial: %d days left.%n", seat.daysLeft().orElse(0));
        } else {
          var seats = about.seats().orElse(0);
          var inUse = ", " + about.seatsInUse().orElse(0) + " of " + (seats < 1e7 ? seats : "unlimited") + " in use";
          System.out.printf("Licensed to %s: %s%s.%n", about.licensee().orElse("you"), about.planName().orElse(""),
              seats > 0 ? inUse : "");
        }
        seat.warnings().forEach(System.out::println);
        System.out.println("Type a license key, check, deactivate or quit.");
      } catch (UsherException error) {
        System.out.println(error.userMessage());
        error.machines().forEach(one -> System.out.println(one.id() + "  " + one));
        System.out.println(NEXT.get(error.action()));
        again = error.action() == ErrorAction.RETRY ? typed : "";
        if (error.action() == ErrorAction.ENTER_KEY) {
          options.licenseKey(null);
        }
      }
    }
  }

  private static String ask(String question) {
    System.out.print(question);
    return TERMINAL.hasNextLine() ? TERMINAL.nextLine().trim() : "quit";
  }
}
