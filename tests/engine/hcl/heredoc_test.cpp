// Tests which whitespace heredocs remove around indentation, strip markers and directives.
#include "tests/engine/hcl/evaluated.hpp"

namespace drover::hcl {
namespace {

TEST(Heredoc, whitespace_around_interpolations) {
    struct HeredocRow {
        const char* why;
        const char* text;
        const char* json;
    };
    const HeredocRow rows[]{
        {"the least indented line decides", "<<-EOF\n    a\n  b\n      c\n  EOF",
         R"("  a\nb\n    c\n")"},
        {"lines of blanks do not count, and stay", "<<-EOF\n    a\n   \n    b\nEOF",
         R"("a\n   \nb\n")"},
        {"an escape may begin a line", "<<-EOF\n  $${a}\n    %%{b}\nEOF", R"("${a}\n  %{b}\n")"},
        {"tabs are blanks as well", "<<-EOF\n\ta\n\t\tb\nEOF", R"("a\n\tb\n")"},
        {"a directive alone on its line leaves the line",
         "<<-EOF\n  %{ if true }\n    x\n  %{ endif }\n  y\nEOF", R"("\n  x\n\ny\n")"},
        {"a strip marker takes the rest of its line",
         "<<EOF\n%{ if true ~}   \n\n   z\n%{ endif ~}\nEOF", R"("\n   z\n")"},
        {"markers are applied first, so the line after them has no beginning any more",
         "<<-EOF\n  %{ for x in [\"a\", \"b\"] ~}\n  - ${x}\n  %{ endfor ~}\n  end\nEOF",
         R"("  - a\n  - b\n  end\n")"},
        {"a marker at the start of a line joins it with the one before",
         "<<EOF\n%{ for x in [\"a\", \"b\"] ~}\n  ${x}\n%{~ endfor }\nEOF", R"("  a  b\n")"},
        {"markers on both sides of a value", "<<-EOF\n    a\n    ${~ \"b\" ~}\n    c\nEOF",
         R"("    a\nb    c\n")"},
        {"an empty line after a marker stays",
         "<<-EOF\n  %{ for x in [1, 2] ~}\n\n  - ${x}\n\n  %{ endfor ~}\n  end\nEOF",
         R"("\n- 1\n\n\n- 2\n\n  end\n")"},
        {"else between markers",
         "<<-EOF\n  %{ if false ~}\n  b\n  %{ else ~}\n  c\n  %{ endif ~}\n  d\nEOF",
         R"("  c\n  d\n")"},
    };
    for (const HeredocRow& row : rows) EXPECT_EQ(evaluated_json(row.text), row.json) << row.why;
}

}  // namespace
}  // namespace drover::hcl
