#include "CPageFiles.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

// The last script of a page starts it.

const unsigned char *berth_page_html(void) {
    static const unsigned char text[] = {
#embed "../../Reports/PlanPage/Page/page.html" suffix(,)
        0};
    return text;
}

const unsigned char *berth_page_style(void) {
    static const unsigned char text[] = {
#embed "../../Reports/PlanPage/Page/page.css" suffix(,)
#embed "../../Reports/PlanPage/Page/panels.css" suffix(,)
        0};
    return text;
}

const unsigned char *berth_page_script(void) {
    static const unsigned char text[] = {
#embed "../../Reports/PlanPage/Page/text.js" suffix(,)
#embed "../../Reports/PlanPage/Page/cluster.js" suffix(,)
#embed "../../Reports/PlanPage/Page/layout.js" suffix(,)
#embed "../../Reports/PlanPage/Page/marks.js" suffix(,)
#embed "../../Reports/PlanPage/Page/pen.js" suffix(,)
#embed "../../Reports/PlanPage/Page/node.js" suffix(,)
#embed "../../Reports/PlanPage/Page/staircase.js" suffix(,)
#embed "../../Reports/PlanPage/Page/map.js" suffix(,)
#embed "../../Reports/PlanPage/Page/teams.js" suffix(,)
#embed "../../Reports/PlanPage/Page/headline.js" suffix(,)
#embed "../../Reports/PlanPage/Page/queue.js" suffix(,)
#embed "../../Reports/PlanPage/Page/list.js" suffix(,)
#embed "../../Reports/PlanPage/Page/trouble.js" suffix(,)
#embed "../../Reports/PlanPage/Page/panels.js" suffix(,)
#embed "../../Reports/PlanPage/Page/chart.js" suffix(,)
#embed "../../Reports/PlanPage/Page/cost.js" suffix(,)
#embed "../../Reports/PlanPage/Page/usage.js" suffix(,)
#embed "../../Reports/PlanPage/Page/services.js" suffix(,)
#embed "../../Reports/PlanPage/Page/activity.js" suffix(,)
#embed "../../Reports/PlanPage/Page/theme.js" suffix(,)
#embed "../../Reports/PlanPage/Page/page.js" suffix(,)
        0};
    return text;
}

const unsigned char *berth_comparison_html(void) {
    static const unsigned char text[] = {
#embed "../../Reports/PlanPage/Page/compare.html" suffix(,)
        0};
    return text;
}

const unsigned char *berth_comparison_style(void) {
    static const unsigned char text[] = {
#embed "../../Reports/PlanPage/Page/page.css" suffix(,)
#embed "../../Reports/PlanPage/Page/compare.css" suffix(,)
        0};
    return text;
}

const unsigned char *berth_comparison_script(void) {
    static const unsigned char text[] = {
#embed "../../Reports/PlanPage/Page/text.js" suffix(,)
#embed "../../Reports/PlanPage/Page/theme.js" suffix(,)
#embed "../../Reports/PlanPage/Page/compare.js" suffix(,)
        0};
    return text;
}
