//! People: their accounts, and how they sign in and sign up.
//!
//! Reading order: [`identity`] (passwords, second factors and providers), [`accounts`] (the calls), [`sign_up`].

pub mod accounts;
pub mod identity;
pub mod sign_up;
pub mod state;
