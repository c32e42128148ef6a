#include "agent/config/blocks/config_block.hpp"

#include <boost/algorithm/string/predicate.hpp>

#include <algorithm>
#include <cctype>

#include "drivers/shared/plugin/config.hpp"
#include "engine/base/duration.hpp"
#include "engine/hcl/diagnostic.hpp"

namespace drover::agent {
namespace {

// Where the key stands in the file; none where it cannot be found (a label, a merged block).
std::optional<hcl::Range> locate(const hcl::Body& body, const std::vector<std::string>& path,
                                 std::size_t depth, std::string_view key) {
    if (depth == path.size()) {
        if (const auto* attribute = body.attribute(key)) return attribute->name_range;
        for (const auto& block : body.blocks) {
            if (block.type == key) return block.type_range;
        }
        return std::nullopt;
    }
    for (const auto& block : body.blocks) {
        if (block.type != path[depth]) continue;
        std::size_t below = depth + 1;
        for (const auto& label : block.labels) {
            if (below < path.size() && path[below] == label.text) ++below;
        }
        if (const auto found = locate(block.body, path, below, key)) return found;
    }
    return std::nullopt;
}

// The name of a key may be misspelt, so a word as long as the shortest gossip key counts too.
bool may_hold_secret(std::string_view line) {
    constexpr std::size_t secret_size_min = 22;
    for (const std::string_view word : {"encrypt", "token", "secret", "password", "auth"}) {
        if (line.find(word) != std::string_view::npos) return true;
    }
    std::size_t run = 0;
    return std::ranges::any_of(line, [&run](unsigned char one) {
        const bool goes_on = std::isalnum(one) != 0 || one == '+' || one == '/' || one == '-';
        run = goes_on ? run + 1 : 0;
        return run >= secret_size_min;
    });
}

// A parser quotes the word at which it stops. Short ones, such as "=", stay.
std::string without_quotations(std::string text) {
    constexpr std::size_t harmless_size_max = 3;
    for (std::size_t open = text.find('"'); open != std::string::npos;) {
        const std::size_t size = std::min(text.find('"', open + 1), text.size()) - open - 1;
        if (size > harmless_size_max) text.replace(open + 1, size, "...");
        open = text.find('"', open + std::min(size, harmless_size_max) + 2);
    }
    return text;
}

}  // namespace

std::string config_error_text(hcl::Diagnostics errors) {
    for (hcl::Diagnostic& one : errors) {
        if (!may_hold_secret(one.source_line)) continue;
        one.source_line.clear();
        one.summary = without_quotations(one.summary);
        one.detail = without_quotations(one.detail);
    }
    return hcl::to_text(errors);
}

ConfigBlock::ConfigBlock(const ConfigSource& source, std::vector<std::string> path,
                         hcl::Object values)
    : source_{&source}, path_{std::move(path)}, values_{std::move(values)} {}

std::string ConfigBlock::path_of(std::string_view key) const {
    std::string text;
    for (const auto& step : path_) text += step + ".";
    return text + std::string{key};
}

void ConfigBlock::refuse(std::string_view key, const std::string& message) const {
    const std::string summary = path_of(key) + ": " + message;
    if (source_->file != nullptr) {
        if (const auto range = locate(source_->file->body, path_, 0, key)) {
            hcl::Diagnostic error = hcl::diagnose(*source_->file->source, *range, summary);
            if (may_hold_secret(error.source_line)) error.source_line.clear();
            throw ConfigError{hcl::to_text(error)};
        }
    }
    throw ConfigError{source_->name + ": " + summary};
}

const hcl::Value* ConfigBlock::take(std::string_view key) {
    known_.insert(std::string{key});
    auto found = values_.find(key);
    if (found == values_.end()) {  // Nomad ignores the case of keys
        found = std::ranges::find_if(
            values_, [&](const auto& one) { return boost::iequals(one.first, key); });
        if (found != values_.end()) known_.insert(found->first);
    }
    return found == values_.end() || found->second.is_null() ? nullptr : &found->second;
}

void ConfigBlock::note(std::string_view key, std::string_view type, std::string preset) {
    if (source_->known == nullptr) return;
    source_->known->push_back({path_of(key), std::string{type}, std::move(preset)});
}

std::optional<std::string> ConfigBlock::text(std::string_view key) {
    const hcl::Value* const value = take(key);
    if (value == nullptr) return std::nullopt;
    auto text = hcl::to_string(*value);
    if (!text) refuse(key, "must be a string, not " + std::string{hcl::describe(*value)});
    return text;
}

void ConfigBlock::read(std::string_view key, std::string& target) {
    note(key, "string", target);
    if (auto told = text(key)) target = std::move(*told);
}

void ConfigBlock::read(std::string_view key, bool& target) {
    note(key, "boolean", target ? "true" : "false");
    const hcl::Value* const value = take(key);
    if (value == nullptr) return;
    const std::string word = hcl::to_string(*value).value_or("");
    const bool is_true = word == "1" || boost::iequals(word, "true");
    if (!is_true && word != "0" && !boost::iequals(word, "false"))
        refuse(key, "must be true or false");
    target = is_true;
}

void ConfigBlock::read(std::string_view key, std::optional<bool>& target) {
    bool truth = target.value_or(false);
    read(key, truth);
    if (take(key) != nullptr) target = truth;
}

void ConfigBlock::read(std::string_view key, Duration& target) {
    note(key, "duration", duration_text(target));
    const auto told = text(key);
    if (!told || told->empty()) return;
    const auto duration = parse_duration(*told);
    if (!duration || duration->count() < 0)
        refuse(key, "\"" + *told + "\" is not a duration; write one such as 30s or 5m");
    target = *duration;
}

void ConfigBlock::read(std::string_view key, double& target) {
    note(key, "number", hcl::Number{target}.text());
    const hcl::Value* const value = take(key);
    if (value == nullptr) return;
    const auto parsed = hcl::to_number(*value);
    if (!parsed) refuse(key, "must be a number");
    target = parsed->as_double();
}

void ConfigBlock::read(std::string_view key, std::vector<std::string>& target) {
    note(key, "list of strings", "");
    const hcl::Value* const value = take(key);
    if (value == nullptr) return;
    const hcl::List items = value->is_list() ? value->as_list() : hcl::List{*value};
    for (const auto& item : items) {
        const auto text = hcl::to_string(item);
        if (!text) refuse(key, "must be a list of strings");
        target.push_back(*text);
    }
}

void ConfigBlock::read(std::string_view key, std::map<std::string, std::string>& target) {
    note(key, "map of strings", "");
    const hcl::Value* const value = take(key);
    if (value == nullptr) return;
    const auto object = hcl::as_one_object(*value);
    if (!object) refuse(key, "must be a block of keys and values");
    for (const auto& [name, member] : *object) {
        const auto text = hcl::to_string(member);
        if (!text) refuse(key, "\"" + name + "\" must be a string, a number or a boolean");
        target[name] = *text;
    }
}

std::optional<std::int64_t> ConfigBlock::number(std::string_view key, std::int64_t low,
                                                std::int64_t high) {
    const hcl::Value* const value = take(key);
    if (value == nullptr) return std::nullopt;
    const auto parsed = hcl::to_number(*value);
    const auto whole = parsed ? parsed->as_int64() : std::nullopt;
    if (!whole) refuse(key, "must be a whole number");
    if (*whole < low || *whole > high) {
        refuse(key, std::to_string(*whole) + " is not between " + std::to_string(low) + " and " +
                        std::to_string(high));
    }
    return whole;
}

std::optional<ConfigBlock> ConfigBlock::block(std::string_view key) {
    const hcl::Value* const value = take(key);
    if (value == nullptr && source_->known == nullptr) return std::nullopt;
    auto object = value == nullptr ? hcl::Object{} : hcl::as_one_object(*value);
    if (!object) refuse(key, "must be a block");
    auto path = path_;
    path.emplace_back(key);
    return ConfigBlock{*source_, std::move(path), std::move(*object)};
}

std::vector<ConfigBlock> ConfigBlock::blocks(std::string_view key) {
    std::vector<ConfigBlock> found;
    const hcl::Value* const value = take(key);
    if (value == nullptr || !value->is_list()) {
        if (auto one = block(key)) found.push_back(std::move(*one));
        return found;
    }
    auto path = path_;
    path.emplace_back(key);
    for (const auto& item : value->as_list()) {
        if (!item.is_object()) refuse(key, "must be a block");
        found.emplace_back(*source_, path, item.as_object());
    }
    return found;
}

std::vector<std::pair<std::string, ConfigBlock>> ConfigBlock::labelled(std::string_view key) {
    std::vector<std::pair<std::string, ConfigBlock>> blocks;
    const hcl::Value* const value = take(key);
    if (value == nullptr) return blocks;
    const hcl::List items = value->is_list() ? value->as_list() : hcl::List{*value};
    for (const auto& item : items) {
        if (!item.is_object()) refuse(key, "must be a block with a label");
        for (const auto& [label, body] : item.as_object()) {
            auto object = hcl::as_one_object(body);
            if (!object) refuse(key, "must be a block with a label");
            auto path = path_;
            path.emplace_back(key);
            path.push_back(label);
            blocks.emplace_back(label, ConfigBlock{*source_, std::move(path), std::move(*object)});
        }
    }
    return blocks;
}

void ConfigBlock::accept(const std::vector<std::string_view>& keys, std::vector<std::string>& set) {
    for (const auto key : keys) {
        if (source_->known != nullptr) source_->known->push_back({path_of(key), "", "", false});
        if (take(key) != nullptr) set.push_back(path_of(key));
    }
}

void ConfigBlock::finish() const {
    for (const auto& [key, value] : values_) {
        if (known_.contains(key)) continue;
        const std::vector<std::string> candidates{known_.begin(), known_.end()};
        const auto near = hcl::closest(key, candidates);
        refuse(key, near ? "unexpected key; did you mean \"" + *near + "\"?"
                         : "unexpected key; remove it");
    }
}

Result<void> read_config_text(const std::string& name, std::string_view text,
                              const std::function<void(ConfigBlock&)>& read) {
    const auto read_values = [&](const ConfigSource& source, const auto& values) -> Result<void> {
        if (!values) return fail(Errc::invalid_argument, config_error_text(values.error()));
        const auto object = hcl::as_one_object(*values);
        if (!object)
            return fail(Errc::invalid_argument, name + ": the file must hold keys and blocks");
        try {
            ConfigBlock root{source, {}, *object};
            read(root);
        } catch (const ConfigError& error) {
            return fail(Errc::invalid_argument, error.message);
        }
        return {};
    };
    // No name ends a file that a program wrote: what it holds decides.
    const std::size_t first = text.find_first_not_of(" \t\r\n");
    if (name.ends_with(".json") || (first != std::string_view::npos && text[first] == '{'))
        return read_values({name, nullptr}, hcl::parse_json(text, name));
    const auto file = hcl::parse(text, name, hcl::Dialect::config);
    if (!file) return fail(Errc::invalid_argument, config_error_text(file.error()));
    return read_values({name, &*file}, hcl::to_value(*file));
}

}  // namespace drover::agent
