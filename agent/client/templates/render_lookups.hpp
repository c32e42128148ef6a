// Resolves the lookups of one rendering, and records whether all of them have a value.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "agent/client/templates/lookup.hpp"

namespace drover::agent::lookups {

// Subscribes the work in progress to a lookup, and returns its cached value, or null.
using Subscribe = std::function<std::shared_ptr<const schema::JsonValue>(Lookup)>;

class RenderLookups final : public LookupResolver {
public:
    explicit RenderLookups(Subscribe subscribe) : subscribe_{std::move(subscribe)} {}

    // A key keeps the same value for the whole rendering.
    [[nodiscard]] const schema::JsonValue* ask(Lookup lookup) override {
        const auto [at, is_new] = values_.try_emplace(lookup.key);
        if (!is_new) return at->second.get();
        has_secrets_ = has_secrets_ || lookup.is_secret;
        at->second = subscribe_(std::move(lookup));
        is_complete_ = is_complete_ && at->second;
        return at->second.get();
    }

    [[nodiscard]] bool is_empty() const { return values_.empty(); }
    [[nodiscard]] bool is_complete() const { return is_complete_; }
    // Whether a value may be newer than `time`. Only the cluster's own data tells its age. Its
    // services count as unchanged, because no allocation is placed or stopped during a takeover.
    [[nodiscard]] bool may_have_changed_since(WallTime time) const;
    [[nodiscard]] bool has_secrets() const { return has_secrets_; }

private:
    Subscribe subscribe_;
    std::map<std::string, std::shared_ptr<const schema::JsonValue>> values_;
    bool is_complete_{true};
    bool has_secrets_{};
};

}  // namespace drover::agent::lookups
