// Calls the stand-in with Stripe's Node SDK, and prints what it saw. test_judges.py runs it.
import Stripe from 'stripe';

const { url, key, apiVersion, secret, subscription, classic, thin } = JSON.parse(process.argv[2]);
const { hostname: host, port } = new URL(url);
const stripe = new Stripe(key, { apiVersion, host, port, protocol: 'http', telemetry: false });

const { items } = await stripe.subscriptions.retrieve(subscription);
const change = { items: [{ id: items.data[0].id, quantity: 5 }], proration_behavior: 'always_invoice' };
const preview = await stripe.invoices.createPreview({ subscription, subscription_details: change });
await stripe.subscriptions.update(subscription, change);
const invoices = await stripe.invoices.list({ subscription, limit: 1 }).autoPagingToArray({ limit: 10 });
const prices = await stripe.prices.list({ active: true, expand: ['data.product'] });

console.log(
  JSON.stringify({
    preview: preview.total,
    invoices: invoices.map((invoice) => invoice.total),
    product: prices.data[0].product.name,
    refused: await stripe.customers.create({ colour: 'red' }).catch((error) => error.type),
    classic: stripe.webhooks.constructEvent(...classic, secret).data.object.id,
    thin: (await stripe.parseEventNotification(...thin, secret).fetchRelatedObject()).id,
  }),
);
