// csvdecode(). It parses RFC 4180 strictly and reports the line of a misplaced quote.
#include <algorithm>
#include <array>

#include "engine/hcl/function.hpp"

namespace drover::hcl {
namespace {

class CsvReader {
public:
    using Row = std::vector<std::string>;
    static constexpr std::size_t columns_max = 65536;

    explicit CsvReader(std::string_view text) : text_{text} {}

    // Returns the next row, skipping empty lines. Returns nullopt at the end or after an error.
    std::optional<Row> next() {
        while (text_.starts_with('\n') || text_.starts_with("\r\n")) end_line();
        if (text_.empty()) return std::nullopt;
        row_line_ = line_;
        Row row;
        do {
            row.push_back(text_.starts_with('"') ? quoted() : plain());
            if (row.size() > columns_max) fail("has more than 65536 columns");
        } while (error_.empty() && accept(','));
        if (!error_.empty()) return std::nullopt;
        end_line();
        return row;
    }

    [[nodiscard]] const std::string& error() const { return error_; }
    [[nodiscard]] std::size_t line() const { return row_line_; }

private:
    bool accept(char c) {
        if (!text_.starts_with(c)) return false;
        text_.remove_prefix(1);
        return true;
    }

    void end_line() {
        accept('\r');
        if (accept('\n')) ++line_;
    }

    void fail(std::string_view what) {
        error_ = std::string{what} + " in line " + std::to_string(line_);
    }

    std::string plain() {
        const std::size_t end = std::min(text_.find_first_of(",\n"), text_.size());
        std::string field{text_.substr(0, end)};
        if (text_.substr(end).starts_with('\n') && field.ends_with('\r')) field.pop_back();
        if (field.contains('"')) fail("has a quote inside an unquoted field");
        text_.remove_prefix(end);
        return field;
    }

    std::string quoted() {
        std::string field;
        accept('"');
        while (true) {
            const std::size_t end = text_.find('"');
            if (end == std::string_view::npos) {
                fail("has a quote that is never closed");
                return field;
            }
            field += text_.substr(0, end);
            line_ += static_cast<std::size_t>(
                std::count(text_.begin(), text_.begin() + static_cast<std::ptrdiff_t>(end), '\n'));
            text_.remove_prefix(end + 1);
            if (!accept('"')) break;
            field += '"';
        }
        const bool ends = text_.empty() || text_.starts_with(',') || text_.starts_with('\n') ||
                          text_.starts_with("\r\n");
        if (!ends) fail("has text after a closing quote");
        return field;
    }

    std::string_view text_;
    std::size_t line_ = 1;
    std::size_t row_line_ = 1;
    std::string error_{};
};

Value csvdecode(Arguments& arguments) {
    const std::string text = arguments.text(0);
    CsvReader reader{text};
    const std::optional<CsvReader::Row> header = reader.next();
    if (!header && reader.error().empty()) return arguments.fail(0, "has no header line");
    List records;
    std::size_t weight = 0;
    while (const std::optional<CsvReader::Row> row = reader.next()) {
        if (row->size() != header->size()) {
            return arguments.fail(0, "has another number of fields in line " +
                                         std::to_string(reader.line()) + " (" +
                                         std::to_string(row->size()) + ") than in its header (" +
                                         std::to_string(header->size()) + ")");
        }
        Object record;
        for (std::size_t i = 0; i < row->size(); ++i) {
            record.insert_or_assign((*header)[i], Value::string((*row)[i]));
        }
        if (record.size() < header->size()) {
            return arguments.fail(0, "names a column twice in its header");
        }
        records.push_back(Value::object(std::move(record)));
        // Charge for each record now: it repeats the header, and a later line may still fail the
        // call.
        weight += records.back().weight();
        if (weight > Value::weight_max) return arguments.too_large();
        if (!arguments.spend(records.back().weight() / 2)) return {};
    }
    if (!reader.error().empty()) return arguments.fail(0, reader.error());
    return Value::list(std::move(records));
}

constexpr std::array csv_table{Function{"csvdecode", 1, 1, csvdecode}};

}  // namespace

std::span<const Function> csv_functions() { return csv_table; }

}  // namespace drover::hcl
