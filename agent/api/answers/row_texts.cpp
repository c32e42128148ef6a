#include "agent/api/answers/row_texts.hpp"

namespace drover::agent {

void name_known_rows(const CachedListPtr& known, schema::Query& query) {
    auto& hashes = *query.mutable_known_rows()->mutable_hashes();
    hashes.Clear();
    if (known) hashes.Add(known->row_hashes.begin(), known->row_hashes.end());
}

CachedListPtr merge_rows(const CachedListPtr& known, const schema::Response& response,
                         const RowPrinter& printer) {
    const schema::RowHashes& rows = response.rows();
    const int sent = printer.count(response);
    const int total = response.has_rows() ? rows.known_positions_size() : sent;
    auto merged = std::make_shared<CachedList>();
    merged->row_hashes.assign(rows.hashes().begin(), rows.hashes().end());
    merged->row_ends.reserve(static_cast<std::size_t>(total));
    schema::JsonPrinter out{known ? known->body.size() + known->body.size() / 64 : 0};
    out.raw("[");
    for (int row = 0, next_sent = 0; row < total; ++row) {
        const std::size_t position = response.has_rows() ? rows.known_positions(row) : 0;
        if (position == 0 && next_sent < sent) {
            printer.print(response, next_sent++, out.separate());
        } else if (position != 0 && known && position <= known->row_ends.size()) {
            // A bracket or a comma precedes each row.
            const std::size_t begin = 1 + (position == 1 ? 0 : known->row_ends[position - 2]);
            out.separate().raw(
                std::string_view{known->body}.substr(begin, known->row_ends[position - 1] - begin));
        } else {
            return nullptr;
        }
        merged->row_ends.push_back(out.size());
    }
    merged->body = out.raw("]").take();
    return merged;
}

}  // namespace drover::agent
