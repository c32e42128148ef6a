// What one rendering asks the hub for, and which of it has no value yet.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/templates/lookup_hub.hpp"

namespace drover::agent::lookups {

struct Gap {
    std::string name;
    Known known;
};

class Asking final : public Asker {
public:
    Asking(LookupHub& hub, Holder holder) : hub_{&hub}, holder_{holder} {}

    // A key has one value for the whole rendering.
    [[nodiscard]] const schema::JsonValue* ask(Lookup lookup) override {
        const auto [at, is_new] = values_.try_emplace(lookup.key);
        if (!is_new) return at->second.get();
        has_secrets_ = has_secrets_ || lookup.is_secret;
        std::string name = lookup.name;
        Known known = hub_->ask(holder_, std::move(lookup));
        at->second = known.value;
        if (!known.value) gaps_.push_back({std::move(name), std::move(known)});
        return at->second.get();
    }

    [[nodiscard]] std::set<std::string> keys() const {
        std::set<std::string> all;
        for (const auto& [key, value] : values_) all.insert(all.end(), key);
        return all;
    }
    [[nodiscard]] const std::vector<Gap>& gaps() const { return gaps_; }
    [[nodiscard]] bool has_secrets() const { return has_secrets_; }

private:
    LookupHub* hub_;
    Holder holder_;
    std::map<std::string, std::shared_ptr<const schema::JsonValue>> values_;
    std::vector<Gap> gaps_;
    bool has_secrets_{};
};

}  // namespace drover::agent::lookups
