// The vendor's time zone. The reader's own zone never changes the date of a license.

/** The zone of dates that do not use the vendor's zone: updates, history, usage, grants, tokens and certificates. */
export const UTC = 'UTC';

/** The zone of what is shown with its time of day: activity and loans. */
export const readerZone = () => new Intl.DateTimeFormat().resolvedOptions().timeZone;

let vendor = UTC;

/** The zone in which the dates of licenses begin and end. It is read at sign-in. */
export const vendorZone = () => vendor;

export function setVendorZone(timeZone: string) {
  try {
    new Intl.DateTimeFormat('en', { timeZone });
    vendor = timeZone;
  } catch {
    // An old browser may not know a new zone. The pages name the zone that they use.
    vendor = UTC;
  }
}

/** Returns a function that gives the date format for a zone. Formats are slow to create, so they are cached. */
export function formatByZone(options: Intl.DateTimeFormatOptions) {
  const formats: { [zone: string]: Intl.DateTimeFormat } = {};
  return (timeZone: string) => (formats[timeZone] ??= new Intl.DateTimeFormat('en-GB', { ...options, timeZone }));
}
