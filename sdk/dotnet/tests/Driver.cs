using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Usher.Tests;

/// <summary>The driver for the conformance cases. sdk/spec/README.md describes the commands.</summary>
internal sealed class Driver : IProgress<int>
{
    private readonly SeatOptions options = new();
    private readonly Stack<IDisposable> blocks = new();
    private BlockingCollection<StateChangedEventArgs> changes = [];
    private BlockingCollection<int> positions = [];
    private Action? cancel;
    private Task? starting;
    private Seat? seat;
    private Login? login;
    private Reservation? reservation;

    public void Report(int value) => positions.Add(value);

    public async Task RunAsync()
    {
        using var input = new StreamReader(Console.OpenStandardInput());
        while (input.ReadLine() is { } line)
        {
            object? answer;
            try
            {
                var isDone = Bridge.Call("simulate", ("line", line)).IsTrue;
                answer = isDone ? null : await Answer([.. line.Split('\t'), ""]);
            }
            catch (UsherException error)
            {
                answer = Of(("error", Written(error)));
            }
            Console.WriteLine(Json.Write(answer ?? Of()));
        }
    }

    private static Dictionary<string, object?> Of(params (string Name, object? Value)[] members) =>
        members.ToDictionary(member => member.Name, member => member.Value);

    private static TimeSpan Time(string seconds) =>
        TimeSpan.FromSeconds(double.Parse(seconds, CultureInfo.InvariantCulture));

    /// <summary>A word that is no <c>long</c> becomes an amount that the library refuses.</summary>
    private static long Amount(string word) => long.TryParse(word, out var amount) ? amount : -1;

    private static double? Written(DateTimeOffset? time) => (time - DateTimeOffset.FromUnixTimeSeconds(0))?.Ticks / 1e7;

    private static string Written(Enum name) => string.Concat(name.ToString().Select(
        (letter, at) => at > 0 && char.IsUpper(letter) ? $"_{letter}" : $"{letter}")).ToLowerInvariant();

    private static string? Day(DateTime? day) => day?.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private static Dictionary<string, object?> Written(Machine machine) => Of(
        ("id", machine.Id), ("name", machine.Name), ("os", machine.OS), ("probably_this", machine.IsProbablyThis),
        ("activated_at", Written(machine.ActivatedAt)), ("last_seen_at", Written(machine.LastSeenAt)));

    private static Dictionary<string, object?> Written(Balance balance) => Of(
        ("name", balance.Name), ("unlimited", balance.IsUnlimited), ("allowance", balance.Allowance),
        ("used", balance.Used), ("left", balance.Left), ("held", balance.Held), ("overage", balance.Overage),
        ("overage_left", balance.OverageLeft), ("resets_at", Written(balance.ResetsAt)), ("confirmed", balance.IsConfirmed));

    private static Dictionary<string, object?>? Written(UsherException? error) => error is null ? null : Of(
        ("code", error.Code), ("message", error.Message), ("retryable", error.IsRetryable), ("limit", error.Limit),
        ("action", Written(error.Action)), ("user_message", error.UserMessage), ("date", Day(error.Date)),
        ("in_use", error.InUse), ("retry_after", error.RetryAfter?.TotalSeconds),
        ("explanation_url", error.ExplanationUrl?.OriginalString), ("renewal_url", error.RenewalUrl?.OriginalString),
        ("unit", error.Unit), ("wanted", error.Wanted), ("rule", error.Rule), ("position", error.Position),
        ("machines", error.Machines.Select(Written)));

    private static Dictionary<string, object?> Written(Seat seat) => Of(
        ("state", Written(seat.State)), ("reason", Written(seat.Reason)), ("entitlements", seat.Entitlements),
        ("session", seat.Session), ("hardware_id", seat.HardwareId), ("last_contact", Written(seat.LastContact)),
        ("units", seat.Units), ("meters", seat.Meters), ("warnings", seat.Warnings),
        ("activation", seat.Activation), ("trial", seat.IsTrial), ("days_left", seat.DaysLeft),
        ("overdue", seat.IsOverdue), ("clock_set_back", seat.IsClockSetBack), ("updates_until", Written(seat.UpdatesUntil)),
        ("offline_until", Written(seat.OfflineUntil)), ("renewal_url", seat.RenewalUrl?.OriginalString),
        ("license", seat.License is { } license
            ? Of(("id", license.Id), ("product", license.Product), ("plan", license.Plan), ("plan_name", license.PlanName),
                ("licensee", license.Licensee), ("seats", license.Seats), ("seats_in_use", license.SeatsInUse),
                ("key_hint", license.KeyHint), ("updates_until", Day(license.UpdatesUntil)))
            : null));

    private async Task<object?> Answer(string[] words)
    {
        var (borrowing, activations, word) = (new Borrowing(options), new Activations(options), words[1]);
        switch (words[0])
        {
            case "set":
                Set(word, words[2]);
                return null;
            case "start" or "acquire":
                seat?.Dispose();
                starting = Start(changes = []);
                await (words[0] == "start" ? Task.CompletedTask : starting);
                return null;
            case "wait":
                await await Task.WhenAny(starting!, Task.Delay(Time(word)));
                return Of(("started", starting!.Status == TaskStatus.RanToCompletion));
            case "cancel":
                cancel!();
                return null;
            case "release":
                await seat!.ReleaseAsync(Time(word));
                return null;
            case "deactivate":
                return Of(("deactivated", await (seat?.IsEntitled == true ? seat.DeactivateAsync() : activations.DeactivateAsync())));
            case "refresh":
                await seat!.RefreshAsync();
                return null;
            case "check":
                seat!.Check();
                return null;
            case "work":
                blocks.Push(await seat!.WorkingAsync());
                return null;
            case "rest":
                blocks.Pop().Dispose();
                return null;
            case "so-far":
                reservation!.SoFar(Amount(word));
                return null;
            case "borrow":
                var loan = await seat!.BorrowAsync((int)Amount(word));
                return Of(("session", loan.Session), ("unavailable_meters", loan.UnavailableMeters));
            case "spend":
                await seat!.SpendAsync(word, Amount(words[2]));
                return null;
            case "reserve":
                reservation = await seat!.ReserveAsync(word, Amount(words[2]));
                return null;
            case "used":
                await reservation!.UsedAsync(Amount(word));
                return null;
            case "unreserve":
                reservation!.Dispose();
                return null;
            case "forget-key":
                activations.ForgetKey();
                return null;
            case "doctor":
                var found = await Doctor.RunAsync(options);
                var findings = found.Findings.Select(one =>
                    Of(("check", one.Check), ("verdict", Written(one.Verdict)), ("detail", one.Detail), ("remedy", one.Remedy)));
                return Of(("ok", found.IsOk), ("findings", findings));
            case "login":
                login = await Login.StartAsync(options);
                return Of(("url", login.Url.AbsoluteUri), ("code", login.Code));
            case "login-finish":
                login!.Accept(word);
                return Of(("email", await login.WaitAsync()));
        }
        return words[0] switch
        {
            "state" => Written(seat!),
            "event" => !changes.TryTake(out var change, Time(word)) ? null : Of(
                ("previous", Written(change.Previous)), ("state", Written(change.State)), ("reason", Written(change.Reason))),
            "position" => positions.TryTake(out var position, Time(word)) ? Of(("position", position)) : null,
            "allows" => Of(("allows", seat!.Allows(word))),
            "covers" => Of(("covers", seat!.Covers(word))),
            "meter" => Written(await seat!.GetMeterAsync(word)),
            "machines" => Of(("machines", (await activations.ListAsync()).Select(Written))),
            "borrow-request" => Of(("request", borrowing.CreateRequest())),
            "borrow-import" => Of(("session", borrowing.ImportFile(word).Session)),
            "borrow-current" => Of(("session", borrowing.GetCurrent()?.Session)),
            "borrow-return" => Of(("codes", borrowing.ReturnAll())),
            "borrow-send" => Of(("returned", await borrowing.SendReturnCodeAsync(word))),
            _ => throw new ArgumentException(words[0]),
        };
    }

    private async Task Start(BlockingCollection<StateChangedEventArgs> own)
    {
        using var cancellation = new CancellationTokenSource();
        (positions, options.Positions, cancel) = ([], this, cancellation.Cancel);
        seat = await Seat.AcquireAsync(options, cancellation.Token);
        seat.StateChanged += (_, change) => own.Add(change);
    }

    private void Set(string name, string value)
    {
        if (name == "use")
        {
            options.Use.Clear();
            foreach (var pair in value.Split(',').Select(one => one.Split('=')).Where(pair => pair.Length == 2))
            {
                options.Use[pair[0]] = int.Parse(pair[1], CultureInfo.InvariantCulture);
            }
            return;
        }
        var properties = typeof(SeatOptions).GetProperties();
        var wanted = name == "state_dir" ? "StateDirectory" : name.Replace("_", "");
        properties.Single(property => property.Name.Equals(wanted, StringComparison.OrdinalIgnoreCase)).SetValue(
            options,
            name switch { "keep_key" or "all_accounts" => value == "true", "timeout" or "acquire_timeout" or "wait" => Time(value), _ => value });
    }
}
