// Builds HCL values bottom-up from the parser events of yaml-cpp.
#include "agent/job_functions/yaml_reader.hpp"

#include <re2/re2.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <optional>
#include <sstream>
#include <utility>
#include <vector>

#include "engine/hcl/lexer.hpp"

namespace drover::agent {
namespace {

using hcl::Number;
using hcl::Value;

template <std::size_t Size>
bool is_among(const std::array<std::string_view, Size>& words, std::string_view text) {
    return std::find(words.begin(), words.end(), text) != words.end();
}

constexpr std::array<std::string_view, 5> nulls{"", "~", "null", "Null", "NULL"};
constexpr std::array<std::string_view, 11> truths{"y",  "Y",  "yes",  "Yes",  "YES", "on",
                                                  "On", "ON", "true", "True", "TRUE"};
constexpr std::array<std::string_view, 11> falsehoods{"n",   "N",   "no",    "No",    "NO",   "off",
                                                      "Off", "OFF", "false", "False", "FALSE"};

std::optional<Number> integer_of(const std::string& digits, int base) {
    std::int64_t value = 0;
    const char* const end = digits.data() + digits.size();
    const auto read = std::from_chars(digits.data(), end, value, base);
    if (read.ec != std::errc{} || read.ptr != end) return std::nullopt;
    return Number{value};
}

std::optional<Number> number_of(std::string text) {
    static const RE2 shape{R"([-+]?(0x[0-9a-fA-F_]+|0o[0-7_]+|[0-9][0-9_]*(\.[0-9_]*)?)"
                           R"(([eE][-+]?[0-9]+)?|\.[0-9][0-9_]*([eE][-+]?[0-9]+)?))"};
    if (!RE2::FullMatch(text, shape)) return std::nullopt;
    std::erase(text, '_');
    const std::size_t sign = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
    const std::string_view digits = std::string_view{text}.substr(sign);
    const bool hexadecimal = digits.starts_with("0x");
    if (hexadecimal || digits.starts_with("0o")) {
        const std::string minus = text.starts_with('-') ? "-" : "";
        return integer_of(minus + std::string{digits.substr(2)}, hexadecimal ? 16 : 8);
    }
    if (digits.starts_with('.')) text.insert(sign, "0");
    return Number::parse(text);
}

Value plain_value(const YAML::Mark& mark, const std::string& text) {
    static const RE2 infinite{R"([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))"};
    static const RE2 date{R"([0-9]{4}-[0-9]{2}-[0-9]{2})"};
    if (is_among(nulls, text)) return Value{};
    if (is_among(truths, text)) return Value::boolean(true);
    if (is_among(falsehoods, text)) return Value::boolean(false);
    if (const auto number = number_of(text)) return Value::number(*number);
    if (RE2::FullMatch(text, infinite))
        throw YAML::ParserException(
            mark, text + " is outside the range of numbers that a job file can hold");
    return Value::string(RE2::FullMatch(text, date) ? text + "T00:00:00Z" : text);
}

class Builder final : public YAML::EventHandler {
public:
    [[nodiscard]] const std::optional<Value>& result() const { return result_; }

    void OnDocumentStart(const YAML::Mark&) override {}
    void OnDocumentEnd() override {}

    void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        add(mark, Value{}, anchor);
    }

    void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        const auto known = anchors_.find(anchor);
        if (known == anchors_.end())
            throw YAML::ParserException(mark, "an anchor cannot be used inside itself");
        add(mark, known->second, 0);
    }

    void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  const std::string& text) override {
        constexpr std::string_view standard = "tag:yaml.org,2002:";
        const bool known = tag.empty() || tag == "?" || tag == "!" || tag.starts_with(standard);
        if (!known) throw YAML::ParserException(mark, "tag " + tag + " is not supported");
        const bool plain = tag.empty() || tag == "?";
        const bool typed =
            tag.starts_with(standard) && !tag.ends_with(":str") && !tag.ends_with(":binary");
        const bool merge = plain && text == "<<" && at_key();
        if (merge) {
            open_.back().key = std::nullopt;
            open_.back().merges = true;
            return;
        }
        add(mark, plain || typed ? plain_value(mark, text) : Value::string(text), anchor);
    }

    void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                         YAML::EmitterStyle::value) override {
        open(mark, false, anchor);
    }
    void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                    YAML::EmitterStyle::value) override {
        open(mark, true, anchor);
    }
    void OnSequenceEnd() override { close(); }
    void OnMapEnd() override { close(); }

private:
    struct Collection {
        YAML::Mark mark;
        bool is_map = false;
        YAML::anchor_t anchor = 0;
        hcl::List items{};
        hcl::Object members{};
        hcl::Object merged{};  // from the merge key `<<`; `members` take precedence
        std::optional<std::string> key{};
        bool merges = false;
        std::size_t weight = 0;
    };

    [[nodiscard]] bool at_key() const {
        return !open_.empty() && open_.back().is_map && !open_.back().key && !open_.back().merges;
    }

    void open(const YAML::Mark& mark, bool is_map, YAML::anchor_t anchor) {
        if (open_.size() >= Value::depth_max)
            throw YAML::ParserException(mark, "values are nested too deeply");
        if (at_key()) throw YAML::ParserException(mark, "a key must be text");
        Collection one;
        one.mark = mark;
        one.is_map = is_map;
        one.anchor = anchor;
        open_.push_back(std::move(one));
    }

    void close() {
        Collection done = std::move(open_.back());
        open_.pop_back();
        for (auto& [key, value] : done.merged) done.members.emplace(key, std::move(value));
        add(done.mark,
            done.is_map ? Value::object(std::move(done.members))
                        : Value::list(std::move(done.items)),
            done.anchor);
    }

    void add(const YAML::Mark& mark, Value value, YAML::anchor_t anchor) {
        if (anchor != 0) anchors_.insert_or_assign(anchor, value);
        if (open_.empty()) {
            result_ = std::move(value);
            return;
        }
        Collection& into = open_.back();
        into.weight += value.weight();
        if (into.weight > Value::weight_max)
            throw YAML::ParserException(mark, "the value is too large");
        if (!into.is_map) {
            into.items.push_back(std::move(value));
        } else if (std::exchange(into.merges, false)) {
            merge(mark, value, into.merged);
        } else if (!into.key) {
            into.key = hcl::to_string(value);
            if (!into.key) throw YAML::ParserException(mark, "a key must be text");
        } else {
            into.members.insert_or_assign(*std::exchange(into.key, std::nullopt), std::move(value));
        }
    }

    // Merges a map, or a list of maps, into `into`. Earlier maps take precedence.
    static void merge(const YAML::Mark& mark, const Value& from, hcl::Object& into) {
        const hcl::List all = from.is_list() ? from.as_list() : hcl::List{from};
        for (const Value& one : all) {
            if (!one.is_object()) throw YAML::ParserException(mark, "\"<<\" needs a map");
            for (const auto& [key, value] : one.as_object()) into.emplace(key, value);
        }
    }

    std::vector<Collection> open_{};
    std::map<YAML::anchor_t, Value> anchors_{};
    std::optional<Value> result_{};
};

}  // namespace

tl::expected<Value, std::string> read_yaml(std::string_view text) {
    std::istringstream in{std::string{text}};
    try {
        YAML::Parser parser{in};
        Builder builder;
        if (!parser.HandleNextDocument(builder) || !builder.result())
            return tl::unexpected{std::string{"there is no document in it"}};
        Builder second;
        if (parser.HandleNextDocument(second))
            return tl::unexpected{std::string{"it holds more than one document"}};
        return *builder.result();
    } catch (const YAML::Exception& error) {
        return tl::unexpected{"line " + std::to_string(error.mark.line + 1) + ", column " +
                              std::to_string(error.mark.column + 1) + ": " + error.msg};
    }
}

}  // namespace drover::agent
