// Pages without login.

export default async function signedOut({ page, url, made, shoot }) {
  const button = page.getByRole('button', { name: 'Sign in', exact: true });
  await page.goto(url);
  await button.waitFor();
  await shoot('sign-in');
  await page.getByLabel('E-mail').fill('olga@vendor.example');
  await page.getByLabel('Password', { exact: true }).fill('not the password');
  await button.click();
  await page.getByRole('alert').waitFor();
  await shoot('state-sign-in-refused');
  await page.goto(`${url}/licenses?sign_in_error=account_unknown`);
  await page.getByRole('alert').waitFor();
  await shoot('state-sign-in-unknown');
  await page.getByRole('button', { name: 'Sign in with an API token' }).click();
  await page.getByLabel('API token', { exact: true }).waitFor();
  await shoot('state-sign-in-token');

  await page.goto(made.invitation);
  await page.getByLabel('Password', { exact: true }).fill('a sentence that is long');
  await page.getByLabel('Repeat password').fill('a sentence that differs');
  await shoot('setup');
  await page.goto('about:blank');
  await page.goto(`${url}/setup#${'0'.repeat(43)}`);
  await page.getByRole('alert').waitFor();
  await shoot('state-setup-refused');
  // A new fragment alone does not reload the page.
  await page.goto('about:blank');
  await page.goto(`${url}/setup`);
  await page.getByText('This link is incomplete').waitFor();
  await shoot('state-setup-incomplete');

  await page.goto(url + made.link.slice(made.link.indexOf('/refused')));
  await page.getByText('What you can do').waitFor();
  await shoot('refused');
  await page.goto('about:blank');
  await page.goto(`${url}/refused#why_${'0'.repeat(110)}`);
  await page.getByRole('alert').waitFor();
  await shoot('state-refused-unknown');
  await page.goto('about:blank');
  await page.goto(`${url}/refused`);
  await page.getByText('This link is incomplete').waitFor();
  await shoot('state-refused-incomplete');
}
