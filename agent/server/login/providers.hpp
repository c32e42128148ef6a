// HTTP to identity providers, with bounded time and size, and a short memory of their public
// documents. Every function blocks, and any thread may call it.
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
#include "engine/schema/json_value.hpp"

namespace drover::agent::login {

struct Endpoint {
    // Errors show this instead of the URL, since callers without a token read them.
    std::string name;
    std::string url;
    std::string authorities;  // PEM; empty: those of the system
};

using Document = std::shared_ptr<const schema::JsonValue>;

// Empty where the member is missing or not a string.
[[nodiscard]] std::string string_in(const schema::JsonValue& json, std::string_view name);
// Whether the member is this string, or a list that has it.
[[nodiscard]] bool lists(const schema::JsonValue& json, std::string_view name,
                         std::string_view wanted);

// The answer of that endpoint, which must be a JSON object.
[[nodiscard]] Result<schema::JsonValue> object_from(const Endpoint& endpoint,
                                                    const std::string& text);

class Providers {
public:
    // Transfers end soon after `stopping` is set.
    explicit Providers(const std::atomic<bool>& stopping) : stopping_{stopping} {}

    // A public JSON object, fetched again if the last one is older than `age_max`.
    [[nodiscard]] Result<Document> document(const Endpoint& endpoint, Duration age_max);
    // A request with credentials, which follows no redirect. It is a POST if there is a form.
    // Errc::permission_denied: the provider refused the credentials.
    [[nodiscard]] Result<schema::JsonValue> send(const Endpoint& endpoint,
                                                 const std::string& authorization,
                                                 const std::string& form) const;
    // The same, for an answer that need not be JSON.
    [[nodiscard]] Result<std::string> send_for_text(const Endpoint& endpoint,
                                                    const std::string& authorization,
                                                    const std::string& form) const;

private:
    struct Fetched {
        Instant at;
        Result<Document> outcome;
    };
    const std::atomic<bool>& stopping_;
    std::mutex mutex_;
    std::map<std::pair<std::string, std::string>, Fetched> fetched_;  // by URL and authorities
};

}  // namespace drover::agent::login
