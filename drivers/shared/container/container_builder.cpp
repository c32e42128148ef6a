#include "drivers/shared/container/container_builder.hpp"

namespace drover::drivers {

ConfigValue::List list_of(const std::vector<std::string>& texts) {
    return {texts.begin(), texts.end()};
}

std::optional<TextPairs> pairs_in(const ConfigValue& value) {
    TextPairs pairs;
    if (const auto* text = std::get_if<std::string>(&value.value)) {
        const auto equals = text->find('=');
        if (equals == std::string::npos) return std::nullopt;
        pairs.emplace_back(text->substr(0, equals), text->substr(equals + 1));
    } else if (const auto* object = std::get_if<Config>(&value.value)) {
        ConfigReader reader{"", *object};
        for (const auto& [name, unused] : *object) {
            pairs.emplace_back(name, reader.text(name).value_or(""));
        }
        if (!reader.finish()) return std::nullopt;
    } else if (const auto* list = std::get_if<ConfigValue::List>(&value.value)) {
        for (const auto& item : *list) {
            const auto inner = pairs_in(item);
            if (!inner) return std::nullopt;
            pairs.insert(pairs.end(), inner->begin(), inner->end());
        }
    } else {
        return std::nullopt;
    }
    return pairs;
}

std::vector<Config> blocks_in(const Config& block, const std::string& key) {
    std::vector<Config> blocks;
    const auto found = block.find(key);
    if (found == block.end()) return blocks;
    if (const auto* one = std::get_if<Config>(&found->second.value)) blocks.push_back(*one);
    if (const auto* list = std::get_if<ConfigValue::List>(&found->second.value)) {
        for (const auto& item : *list) {
            if (const auto* one = std::get_if<Config>(&item.value)) blocks.push_back(*one);
        }
    }
    return blocks;
}

ConfigValue::Object object_of(const TextPairs& pairs) {
    ConfigValue::Object object;
    for (const auto& [key, value] : pairs) object[key] = value;
    return object;
}

ContainerBuilder::ContainerBuilder(const std::string& place, const TaskSpec& task,
                                   const ContainerPolicy& allowed)
    : spec{task}, policy{allowed}, reader{place, task.config}, place_{place} {}

const ConfigValue* ContainerBuilder::value(std::string_view key) {
    reader.accept(key);
    const auto found = spec.config.find(std::string{key});
    const bool given =
        found != spec.config.end() && !std::holds_alternative<std::monostate>(found->second.value);
    return given ? &found->second : nullptr;
}

std::vector<Config> ContainerBuilder::blocks(std::string_view key) {
    const ConfigValue* given = value(key);
    if (given == nullptr) return {};
    auto blocks = blocks_in(spec.config, std::string{key});
    const auto* list = std::get_if<ConfigValue::List>(&given->value);
    if (blocks.size() != (list == nullptr ? 1 : list->size())) {
        reader.refuse(key, "must be a block, or a list of blocks");
    }
    return blocks;
}

TextPairs ContainerBuilder::pairs(std::string_view key) {
    const ConfigValue* given = value(key);
    if (given == nullptr) return {};
    auto pairs = pairs_in(*given);
    if (!pairs) reader.refuse(key, "must hold entries such as name = \"value\" or \"name=value\"");
    return std::move(pairs).value_or(TextPairs{});
}

std::vector<std::string> ContainerBuilder::texts(std::string_view key) {
    const ConfigValue* given = value(key);
    if (given == nullptr) return {};
    if (std::holds_alternative<ConfigValue::List>(given->value)) return reader.texts(key);
    const std::string one = reader.text(key).value_or("");
    return one.empty() ? std::vector<std::string>{} : std::vector{one};
}

std::optional<std::int64_t> ContainerBuilder::size(std::string_view key) {
    std::string text = reader.text(key).value_or("");
    if (text.empty()) return std::nullopt;
    if (text.ends_with('b') || text.ends_with('B')) text.pop_back();
    constexpr std::string_view units = "kmgt";
    std::int64_t unit = 1;
    const auto last = text.empty() ? ' ' : static_cast<char>(text.back() | 0x20);
    if (const auto power = units.find(last); power != std::string_view::npos) {
        unit = std::int64_t{1} << 10 * (power + 1);
        text.pop_back();
    }
    const Config number{{"number", text}};
    const auto count = ConfigReader{"", number}.number("number");
    if (!count || *count < -1 || *count > INT64_MAX / unit) {
        reader.refuse(key, "must be a number of bytes, or like \"64m\"");
        return std::nullopt;
    }
    return *count * unit;
}

ConfigReader ContainerBuilder::reader_of(std::string_view key, const Config& block) const {
    return {place_ + ": " + std::string{key}, block};
}

void ContainerBuilder::finish(ConfigReader& block) {
    if (auto finished = block.finish(); !finished && !mistake_) mistake_ = finished.error();
}

void ContainerBuilder::accept_with_warning(std::string_view key, const std::string& why) {
    if (value(key) == nullptr) return;
    order.warnings.push_back("\"" + std::string{key} + "\" has no effect: " + why);
}

void ContainerBuilder::copy_text(std::string_view key, ConfigValue::Object& target,
                                 const std::string& name) {
    if (auto text = reader.text(key); text && !text->empty()) target[name] = *text;
}

void ContainerBuilder::copy_texts(std::string_view key, ConfigValue::Object& target,
                                  const std::string& name) {
    if (const auto given = texts(key); !given.empty()) target[name] = list_of(given);
}

void ContainerBuilder::copy_bool(std::string_view key, ConfigValue::Object& target,
                                 const std::string& name) {
    if (const auto truth = reader.truth(key)) target[name] = *truth;
}

Result<ContainerSpec> ContainerBuilder::take_spec() {
    if (auto finished = reader.finish(); !finished) return tl::unexpected{finished.error()};
    if (mistake_) return tl::unexpected{*mistake_};
    order.body = std::move(config);
    order.body["HostConfig"] = std::move(host);
    return std::move(order);
}

void read_shared_keys(ContainerBuilder& builder) {
    read_image(builder);
    read_program(builder);
    read_limits(builder);
    read_rights(builder);
    read_volumes(builder);
    read_network(builder);
    read_logging(builder);
}

}  // namespace drover::drivers
