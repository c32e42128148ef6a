# Joins the page, its style and the compiled SCRIPT into one C++ string, which it writes to OUTPUT.
file(READ ${CMAKE_CURRENT_LIST_DIR}/page.html page)
file(READ ${CMAKE_CURRENT_LIST_DIR}/page.css style)
file(READ ${SCRIPT} script)
string(REPLACE "%STYLE%" "${style}" page "${page}")
string(REPLACE "%SCRIPT%" "${script}" page "${page}")
file(WRITE ${OUTPUT} "#include <string_view>
namespace drover::sim {
std::string_view timeline_template() { return R\"page(${page})page\"; }
}
")
