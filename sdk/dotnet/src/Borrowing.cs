using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace Usher;

/// <summary>
/// Borrows a seat for a machine without a network, or activates one. Use the options with which you acquire the seat.
/// </summary>
public sealed class Borrowing(SeatOptions? options = null)
{
    private readonly (string, object?) options = SeatOptions.Member(options);

    /// <summary>The request that the user enters in the portal.</summary>
    public string CreateRequest() => Bridge.Call("borrow_request", options).ToString();

    /// <summary>Verifies and stores the file that answers the request.</summary>
    public Loan ImportFile(string path) => new(Bridge.Call("borrow_import", options, ("path", path)));

    /// <summary>The loan that is valid now.</summary>
    public Loan? GetCurrent() => Bridge.Call("borrow_current", options) is { Value: not null } loan ? new(loan) : null;

    /// <summary>Ends all loans on this machine.</summary>
    /// <returns>Their return codes, which the server needs to free the seats.</returns>
    public IReadOnlyList<string> ReturnAll() => Bridge.Call("borrow_return", options).Items(code => code.ToString());

    /// <summary>
    /// Sends a loan's return code to the server. A permit's return code is entered in the portal instead.
    /// </summary>
    /// <returns>False if the server has no such loan.</returns>
    public Task<bool> SendReturnCodeAsync(string code, CancellationToken cancellationToken = default) =>
        Bridge.CallAsync("borrow_send", returned => returned.IsTrue, cancellationToken, options, ("code", code));
}

/// <summary>A borrowed seat, or the permit of a machine that was activated without a network.</summary>
public sealed class Loan
{
    private readonly Json loan;

    internal Loan(Json loan) => this.loan = loan;

    /// <summary>The session's name, or the activation's id.</summary>
    public string Session => loan["session"].ToString();

    /// <summary>The product's code.</summary>
    public string Product => loan["product"].ToString();

    /// <summary>The plan's code.</summary>
    public string Plan => loan["plan"].ToString();

    /// <summary>When the loan or permit ends. An endless permit has no end.</summary>
    public DateTimeOffset? Until => loan["until"].Time;

    /// <summary>After <see cref="Seat.BorrowAsync"/>: the meters that will fail during the loan.</summary>
    public IReadOnlyList<string> UnavailableMeters => loan["unavailable_meters"].Items(name => name.ToString());
}
