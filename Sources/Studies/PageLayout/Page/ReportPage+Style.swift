// The style of report pages.

import Reporting

extension ReportPage {
  /// The style sheet: themes and charts are those of stand-alone charts.
  static var style: String {
    ChartStyle.variables(":root") + ChartStyle.rules + """
      body{margin:0 auto;max-width:1320px;padding:24px 28px 48px;background:var(--paper);color:var(--ink);
       font:15px/1.5 system-ui,-apple-system,"Segoe UI",Roboto,"DejaVu Sans",sans-serif}
      h1{font-size:28px;line-height:1.2;margin:0 0 4px}
      h2{font-size:20px;margin:24px 0 12px;padding-top:12px;border-top:1px solid var(--grid)}
      p{max-width:75ch;margin:8px 0}
      ul{max-width:100ch;padding-left:20px;margin:8px 0}
      .sentences{font-size:16px}
      .sentences li{margin:4px 0}
      .subtitle,.more,figcaption,footer{color:var(--soft)}
      a{color:var(--c0)}
      .figures{display:grid;grid-template-columns:repeat(auto-fill,minmax(min(100%,560px),1fr));gap:20px;margin:16px 0}
      figure{margin:0;padding:8px;border:1px solid var(--grid);border-radius:8px;break-inside:avoid}
      figure svg{display:block;width:100%;height:auto;margin:0 auto}
      .half svg{max-width:760px}.full,.picture{margin:12px 0}.narrow{display:none}
      .picture h3{font-size:17px;line-height:1.3;margin:4px 12px 2px}.finding{max-width:none;margin:2px 12px 8px;color:var(--soft)}
      figcaption{font-size:13px;padding:2px 8px 4px}
      .key-figures{display:grid;grid-template-columns:repeat(auto-fit,minmax(165px,1fr));gap:12px;margin:16px 0}
      .key-figures div{background:var(--panel);border-radius:8px;padding:12px 14px;break-inside:avoid}
      .key-figures b{display:block;font-size:22px;line-height:1.3;font-variant-numeric:tabular-nums}
      .key-figures span{color:var(--soft);font-size:13px}
      .remark{color:var(--soft);font-size:13px}.remark,.subtitle{max-width:none}
      .beside{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,520px),1fr));gap:4px 28px;align-items:start}
      .choices table{font-size:14px}
      .choices td,.choices th{padding:3px 18px 3px 0}
      .marked{font-weight:700}
      .brief table{font-size:14px}.brief td:not(.number){white-space:normal;overflow-wrap:anywhere}
      .choices th,.choices td:not(.number){white-space:normal;overflow-wrap:break-word}
      .choices th{vertical-align:bottom}
      .choices td:last-child:not(.number){color:var(--soft)}
      .sortable button{all:unset;cursor:pointer;color:var(--c0)}
      .sortable button:focus-visible{outline:2px solid}
      [aria-sort=ascending] button::after{content:" ▲"}[aria-sort=descending] button::after{content:" ▼"}
      input,select{font:inherit;padding:3px 8px;max-width:80%}
      .prices span{display:block}.prices small{color:var(--soft)}.prices input{display:inline;width:5.5em;padding:1px 4px}
      .prices input:invalid{outline:2px solid var(--c1)}
      .section>summary{margin:20px 0 0;padding-top:12px;border-top:1px solid var(--grid);color:var(--soft)}
      .section>summary h2{display:inline;margin:0;padding:0;border:0;font-size:17px;color:var(--ink)}
      .section>div{scroll-margin-top:64px}
      .warning{max-width:none;border-left:3px solid var(--c3);padding-left:10px;font-size:14px}
      .lead{font-size:19px;line-height:1.35;max-width:none;margin:12px 0}
      .timeline{position:relative;touch-action:pan-y pinch-zoom}.timeline.live .hit{display:none}
      .timeline:focus:not(:focus-visible){outline:0}
      .cursor *{position:absolute;pointer-events:none}.cursor span{border-left:1px solid var(--ink)}
      .cursor div{padding:1px 6px;border:1px solid var(--axis);border-radius:4px;background:var(--paper);font-size:12px;
       line-height:1.3;white-space:pre-line;overflow-wrap:anywhere}.cursor div:empty{display:none}
      dl.facts{grid-template-columns:max-content minmax(0,110ch);gap:4px 20px;margin:12px 0}
      .facts dt{font-weight:600}
      @media screen and (max-width:1000px){.full .wide{display:none}.full .narrow{display:block}.narrow svg{max-width:520px}}
      .table{overflow-x:auto;margin:12px 0}
      table{border-collapse:collapse;font-size:13px;font-variant-numeric:tabular-nums}
      th,td{padding:4px 12px 4px 0;border-bottom:1px solid var(--grid);text-align:left;white-space:nowrap}
      th{color:var(--soft);font-weight:600;border-bottom-color:var(--axis)}
      .number{text-align:right}
      details{margin:12px 0}
      summary{cursor:pointer;color:var(--c0)}
      footer{margin-top:48px;padding-top:12px;border-top:1px solid var(--grid);font-size:13px}
      dl{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,320px),1fr));gap:2px 24px;margin:0}
      dl div{display:flex;gap:8px;min-width:0}
      dt{flex:none}
      dd{margin:0;color:var(--ink);overflow-wrap:anywhere}
      h1,h2,h3,p,li,figcaption,.key-figures div{overflow-wrap:anywhere}
      @media screen and (max-width:900px){
       .choices table,.choices tbody,.choices thead{display:block}.choices:not(.live) thead,.choices td:empty{display:none}
       .choices thead tr{display:flex;flex-wrap:wrap}.choices th{border:0}
       .choices tbody tr:not([hidden]){display:grid;grid-template-columns:repeat(auto-fill,minmax(140px,1fr));gap:2px 12px;
        padding:8px 0;border-bottom:1px solid var(--axis)}
       .choices tbody td{padding:0;border:0;text-align:left;white-space:normal;overflow-wrap:anywhere;min-width:0}
       .choices td::before{content:attr(data-label);display:block;font-size:12px;font-weight:400;color:var(--soft)}}
      @media screen and (max-width:640px){body{padding:16px 12px}h1{font-size:22px}.lead{font-size:17px}
       dl.facts{display:block}.facts dd{margin-bottom:8px}.key-figures b{font-size:19px}
       figure{padding:4px 0}.half .wide{display:none}.half .narrow{display:block}}
      @media print{input,.cursor{display:none}body{padding:0;max-width:none;font-size:12px}summary,details:not([open]){display:none}
       h1{font-size:22px}h2{break-after:avoid}.card{break-before:page}.sentences{font-size:12px}.figures{grid-template-columns:1fr 1fr}
       .key-figures{grid-template-columns:repeat(5,1fr);gap:6px;margin:8px 0}
       .key-figures div{padding:4px 8px}.key-figures b{font-size:15px}.key-figures span{font-size:11px}}

      """
  }
}
