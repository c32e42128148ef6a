// An HTTP client for identity providers, with limits on time and size, and a short-lived cache of
// their public documents. All functions block and are thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/schema/json/json_members.hpp"
#include "engine/schema/json_value.hpp"
#include "io/runtime/buffer_bytes.hpp"

namespace drover::agent::login {

struct Endpoint {
    // Errors show this name instead of the URL, because unauthenticated callers can read them.
    std::string name;
    std::string url;
    std::string authorities;  // CA certificates in PEM; empty means those of the system
};

using Document = std::shared_ptr<const schema::JsonValue>;

// Whether the member equals this string, or is a list that contains it.
[[nodiscard]] bool lists(const schema::JsonValue& json, std::string_view name,
                         std::string_view expected);

// Parses the endpoint's response body, which must be a JSON object.
[[nodiscard]] Result<schema::JsonValue> object_from(const Endpoint& endpoint,
                                                    const std::string& text);

class Providers {
public:
    // Transfers end soon after `stopping` is set.
    explicit Providers(const std::atomic<bool>& stopping) : stopping_{stopping} {}

    // Returns a public JSON document, and fetches it again if the cached copy is older than
    // `age_max`.
    [[nodiscard]] Result<Document> document(const Endpoint& endpoint, Duration age_max);
    // Sends a request with credentials, and follows no redirects. The request is a POST if `form`
    // is set. Fails with Errc::permission_denied if the provider rejects the credentials.
    [[nodiscard]] Result<schema::JsonValue> send(const Endpoint& endpoint,
                                                 const std::string& authorization,
                                                 const std::string& form) const;
    // Like send(), for a response that need not be JSON.
    [[nodiscard]] Result<std::string> send_for_text(const Endpoint& endpoint,
                                                    const std::string& authorization,
                                                    const std::string& form) const;

private:
    struct Fetched {
        Instant at;
        Result<Document> outcome;
        io::BufferBytes<io::Buffer::provider_cache> bytes{};
    };
    const std::atomic<bool>& stopping_;
    std::mutex mutex_;
    std::map<std::pair<std::string, std::string>, Fetched> fetched_;  // by URL and CA bundle
};

}  // namespace drover::agent::login
