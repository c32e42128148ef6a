// The names of the host calls from the login routes to a server. The payload is the JSON body of
// the HTTP request. The answer is a JSON object with one of these members:
//   AuthURL   the URL at which the user logs in
//   Token     the new schema::AclToken, with its secret
//   Refused   why the credential is invalid; this becomes HTTP 401, for which Errc has no code
#pragma once

#include <cstddef>

namespace drover::agent::login {

inline constexpr const char* jwt_call = "login.jwt";
inline constexpr const char* auth_url_call = "login.oidc-auth-url";
inline constexpr const char* complete_auth_call = "login.oidc-complete-auth";

inline constexpr std::size_t call_bytes_max = 96U << 10U;

}  // namespace drover::agent::login
