// Studio in a terminal: a trial, a key, choosing a computer, checking now, deactivating, and activating by file.
using Usher;

// Paste what `usher product file` prints.
const string productFile = """
{…}
""";
var options = new SeatOptions { ProductFile = productFile, Released = "2026-12-01", KeepKey = true };
options.AcquireTimeout = TimeSpan.FromSeconds(5);

Seat? seat = null;
// `typed` keeps a step that has failed, so that Enter repeats it.
for (var typed = ""; typed != "quit"; typed = (Ask("> ") ?? "quit") is not "" and var line ? line : typed)
{
    try
    {
        options.Replace = typed.StartsWith("act_", StringComparison.Ordinal) ? typed : null;
        var onlyChecks = typed == "check" && seat is { IsEntitled: true };
        switch (typed)
        {
            case "check": await (onlyChecks ? seat!.RefreshAsync() : Task.CompletedTask); break;
            case "deactivate": await (seat?.DeactivateAsync() ?? Task.CompletedTask); break;
            case "support": Console.WriteLine(await Doctor.RunAsync(options)); break;
            case "file":
                var files = new Borrowing(options);
                files.ImportFile(Ask($"Enter this in the portal: {files.CreateRequest()}\nThe permit's file> ") ?? "");
                break;
            case "login":
                using (var page = await Login.StartAsync(options))
                {
                    Console.WriteLine($"Open {page.Url} and compare the code {page.Code}.");
                    await page.WaitAsync();
                }
                break;
            case not "" when options.Replace is null: options.LicenseKey = typed; break;
        }
        if (!onlyChecks || seat is null)
        {
            typed = options.Replace ?? "";
            (var old, seat, options.LicenseKey) = (seat, await Seat.AcquireAsync(options), null);
            old?.Dispose();
        }
        typed = "";
        Console.WriteLine(seat is { IsTrial: false, License: { } about }
            ? $"Licensed to {about.Licensee ?? "you"}: {about.PlanName}" + (about.Seats is null ? "."
                : $", {about.SeatsInUse} of {(about.Seats < 10_000_000 ? about.Seats : "unlimited")} in use.")
            : $"Trial: {seat.DaysLeft} days left.");
        Console.WriteLine(string.Join('\n', seat.Warnings.Append("Type a license key, check, deactivate or quit.")));
    }
    catch (UsherException error)
    {
        Console.WriteLine(string.Join('\n', error.Machines.Select(one => $"{one.Id}  {one}").Prepend(error.UserMessage)));
        options.LicenseKey = error.Action == ErrorAction.EnterKey ? null : options.LicenseKey;
        typed = error.Action == ErrorAction.Retry ? typed : "";
        Console.WriteLine(error.Action switch
        {
            ErrorAction.EnterKey => "Type a license key.",
            ErrorAction.ChooseComputer => "Type the id of the computer to replace.",
            ErrorAction.Renew => "Buy or renew, then press Enter; or type a license key.",
            ErrorAction.SignIn => "Type login.",
            ErrorAction.Retry => "Press Enter to try again. If this computer has no network, type file.",
            _ => "Type support for a report, or a license key.",
        });
    }
}

static string? Ask(string question)
{
    Console.Write(question);
    return Console.ReadLine()?.Trim();
}
