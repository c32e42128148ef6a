// Records the lookups that one rendering requests from the hub, and which of them have no value
// yet.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/templates/lookup_hub.hpp"

namespace drover::agent::lookups {

struct MissingLookup {
    std::string name;
    LookupState state;
};

class RenderLookups final : public LookupResolver {
public:
    RenderLookups(LookupHub& hub, Holder holder) : hub_{&hub}, holder_{holder} {}

    // A key keeps the same value for the whole rendering.
    [[nodiscard]] const schema::JsonValue* ask(Lookup lookup) override {
        const auto [at, is_new] = values_.try_emplace(lookup.key);
        if (!is_new) return at->second.get();
        has_secrets_ = has_secrets_ || lookup.is_secret;
        std::string name = lookup.name;
        LookupState state = hub_->ask(holder_, std::move(lookup));
        at->second = state.value;
        if (!state.value) gaps_.push_back({std::move(name), std::move(state)});
        return at->second.get();
    }

    [[nodiscard]] std::set<std::string> keys() const {
        std::set<std::string> all;
        for (const auto& [key, value] : values_) all.insert(all.end(), key);
        return all;
    }
    [[nodiscard]] const std::vector<MissingLookup>& gaps() const { return gaps_; }
    [[nodiscard]] bool has_secrets() const { return has_secrets_; }

private:
    LookupHub* hub_;
    Holder holder_;
    std::map<std::string, std::shared_ptr<const schema::JsonValue>> values_;
    std::vector<MissingLookup> gaps_;
    bool has_secrets_{};
};

}  // namespace drover::agent::lookups
