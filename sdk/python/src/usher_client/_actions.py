"""The suggested action and the end-user message for each error code."""

# ruff: noqa: E501

from __future__ import annotations

from typing import Literal, Mapping, Tuple

ErrorAction = Literal["enter_key", "choose_computer", "renew", "sign_in", "retry", "contact_support"]

MISTYPED_KEY = "The license key has a typing error. Compare it with the one that you received."
CHOOSE_COMPUTER = "This license is in use on all of its computers. Choose the one that this computer replaces."
UNSAVED = "A license file cannot be saved on this computer. Check the free space, and that your folders can be written."
BLOCKED = "The connection to the license server is blocked or not trusted. Ask your administrator for help."

# An empty message means that the error's own message and remedy are suitable for end users.
# fmt: off
BY_CODE: Mapping[str, Tuple[ErrorAction, str]] = {
    # Written by `make reference` from sdk/spec/interface.toml.
    "ACTIVATION_ENDED": ("enter_key", ""),
    "ALREADY_HELD": ("contact_support", "The application has made a mistake. Contact the vendor."),
    "CERTIFICATE_EXPIRED": ("contact_support", "The license server needs a renewal. Ask its operator for help."),
    "CLOCK_TAMPERED": ("retry", "This computer's clock is wrong, or has been. Correct it, connect to the internet, and try again."),
    "CONFIGURATION": ("contact_support", "A license setting or file on this computer is wrong. Contact the vendor."),
    "CONNECTION_FAILED": ("retry", "The license server cannot be reached. Check the internet connection, and try again."),
    "DENIED_BY_RULE": ("contact_support", ""),
    "FINGERPRINT_NOT_ALLOWED": ("contact_support", "This license does not work in a container, or under a chosen name for this computer. Contact the vendor."),
    "GHOST_LIMIT_REACHED": ("retry", ""),
    "HOLDER_LIMIT_REACHED": ("retry", ""),
    "HOLD_LOST": ("retry", "The usage could not be confirmed. Try again."),
    "HOLD_NOT_FOUND": ("retry", "The usage could not be confirmed. Try again."),
    "INTERNAL": ("retry", "The license server cannot answer now. Try again in a moment."),
    "INVALID_REQUEST": ("contact_support", "The license server did not understand the application. Contact the vendor."),
    "KEY_REQUIRED": ("enter_key", "Enter the license key that you received with your purchase."),
    "LICENSE_EXPIRED": ("renew", ""),
    "LICENSE_NOT_FOUND": ("enter_key", "This license key is not known. Compare it with the one that you received."),
    "LICENSE_NOT_STARTED": ("retry", ""),
    "LICENSE_REVOKED": ("enter_key", ""),
    "LICENSE_SUSPENDED": ("contact_support", ""),
    "LOAN_REFUSED": ("contact_support", ""),
    "LOAN_RETURNED": ("retry", ""),
    "LOGIN_REFUSED": ("sign_in", "The sign-in was not allowed. Sign in again."),
    "LOGIN_TIMED_OUT": ("sign_in", "The sign-in took too long. Sign in again."),
    "METER_LIMIT_REACHED": ("renew", ""),
    "METER_NOT_FOUND": ("contact_support", "Your license does not include this feature. Contact the vendor."),
    "MOVES_USED_UP": ("contact_support", ""),
    "NO_LEADER": ("retry", "The license server cannot answer now. Try again in a moment."),
    "OUTCOME_UNKNOWN": ("retry", "The license server cannot answer now. Try again in a moment."),
    "OVERLOADED": ("retry", "The license server cannot answer now. Try again in a moment."),
    "PERMIT_EXPIRED": ("retry", "The license could not be checked for too long. Connect this computer to the internet, and try again."),
    "PROVIDER_UNAVAILABLE": ("retry", "The license server cannot answer now. Try again in a moment."),
    "QUEUE_FULL": ("retry", ""),
    "RATE_LIMITED": ("retry", "The license server cannot answer now. Try again in a moment."),
    "REQUEST_ID_REUSED": ("retry", "The license could not be confirmed. Try again."),
    "REQUEST_TOO_LATE": ("retry", "The license could not be confirmed. Try again."),
    "RULE_LIMIT_REACHED": ("retry", ""),
    "SEAT_LIMIT_REACHED": ("retry", ""),
    "SEAT_LOST": ("retry", "The license could not be confirmed. Try again."),
    "SEAT_NOT_ASSIGNED": ("contact_support", ""),
    "SESSION_EXPIRED": ("retry", "The license could not be confirmed. Try again."),
    "SESSION_NOT_FOUND": ("retry", "The license could not be confirmed. Try again."),
    "SESSION_RELEASED": ("retry", "The license could not be confirmed. Try again."),
    "SESSION_REVOKED": ("retry", "An administrator has ended this session. Try again to get a new one."),
    "SIGNATURE_INVALID": ("contact_support", "The answer of the license server could not be verified. Contact the vendor."),
    "TOKEN_INVALID": ("sign_in", "Your sign-in has ended. Sign in again."),
    "UNAUTHENTICATED": ("sign_in", "Sign in to use this license."),
    "UNIT_LIMIT_REACHED": ("retry", ""),
    "UPDATES_ENDED": ("renew", ""),
    "USER_REQUIRED": ("sign_in", "Sign in to use this license."),
    "USE_REQUIRED": ("contact_support", "This version of the application does not support your license. Contact the vendor."),
    "USE_TOO_LARGE": ("contact_support", ""),
    "WAIT_TIMED_OUT": ("retry", ""),
    "WRONG_PRODUCT": ("enter_key", ""),
    # End of the generated part.
}
# fmt: on
